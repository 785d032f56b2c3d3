close = Close

cancel = Cancel

show-more = Show more
