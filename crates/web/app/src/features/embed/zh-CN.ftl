figure-back = 上一步
figure-next = 下一步
figure-reset = 重置
figure-explore = 探索
figure-explore-more = 在新标签页中打开完整的 Playground
figure-position = { $current } / { $count }
