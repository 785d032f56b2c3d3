figure-reset = 重置
figure-explore = 探索
figure-explore-more = 在新标签页中打开完整的 Playground
figure-no-caption = 图解没有为这一刻配说明。
