present-previous = Previous event (PageUp)
present-next = Next event (PageDown)
present-leave = Exit the presentation view (Esc)
