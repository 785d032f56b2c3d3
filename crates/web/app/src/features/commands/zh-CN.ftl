regions-led = 共 { $regions } 个，{ $leads } 个是 Leader
