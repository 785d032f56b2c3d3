figure-back = Back
figure-next = Next
figure-reset = Reset
figure-explore = Explore
figure-explore-more = Open in the full playground, in a new tab
figure-position = { $current } of { $count }
