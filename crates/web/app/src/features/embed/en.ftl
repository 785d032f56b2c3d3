figure-reset = Reset
figure-explore = Explore
figure-explore-more = Open in the full playground, in a new tab
figure-no-caption = The figure has no caption for this moment.
