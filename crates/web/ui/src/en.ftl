close = Close

cancel = Cancel

show-more = Show more

copy = Copy
copied = Copied
copy-blocked = Blocked. Copy manually

language-label = Language
theme-auto = System
theme-light = Light
theme-dark = Dark
theme-label = Theme
