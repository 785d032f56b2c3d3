close = Close

cancel = Cancel
