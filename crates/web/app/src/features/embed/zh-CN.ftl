figure-reset = 重置
figure-explore = 探索
figure-explore-more = 在新标签页中打开完整的 Playground
