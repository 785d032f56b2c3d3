share-open = 分享
share-title = 分享这一刻
share-text = 链接包含到这一刻为止的运行过程。不会上传任何内容：浏览器会重放它。
share-link = 链接
share-html = 要在自己的网页中显示它，请复制这行 HTML：
share-iframe = 如果页面不允许脚本（例如 Canvas），请改用这段 HTML：
share-embed-title = Raft Playground：{ $name }
share-recorded-run = 录制的运行
share-scenario = 保存为场景
share-scenario-more = 一个文本文件，包含所做的一切，可以编辑后再打开
share-wait = 正在生成链接…

share-submit = 提交
share-submit-text = 把这个链接发给老师。它包含你在这里做过的全部操作，不会上传任何内容。
