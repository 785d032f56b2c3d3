close = Close

cancel = Cancel

show-more = Show more

copy = Copy
copied = Copied
copy-blocked = Blocked. Copy manually
