share-open = Share
share-title = Share this moment
share-text = The link contains the run up to this moment, which the browser replays. Nothing is uploaded.
share-link = Link
share-html = To embed it in your page, copy this HTML:
share-iframe = If your page allows no scripts, as in Canvas, copy this instead:
share-embed-title = { $name } in Raft Playground
share-recorded-run = A recorded run
share-scenario = Save as a scenario
share-scenario-more = All actions in a text file that you can edit and reopen
share-wait = Creating the link…

share-submit = Submit
share-submit-text = Send this link to your instructor. It contains all your actions. Nothing is uploaded.
