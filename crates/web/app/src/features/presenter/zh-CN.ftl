# 演示视图
present-action = { $who }{ $what }。
present-store = { $store } { $what }。
present-leads = { $store } 成为任期 { $term } 的 Leader，因为 { $voters } 投票给它。
present-list = { $rest } 和 { $last }
