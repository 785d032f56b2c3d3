regions-led = { $regions } here, leads { $leads }
