# Presentation view
present-action = { $who } { $what }.
present-store = { $store } { $what }.
present-leads = { $store } won term { $term } with votes from { $voters }.
present-list = { $rest } and { $last }
