### Texts of scripts that run without the app. `www/texts.js` reads only single-line messages.

## The embed builder (examples/build.html)

builder-title = Create an embed
builder-intro = Choose what your readers see, then copy the HTML into your page.
builder-scenario = What to show
builder-scenarios = Scenarios
builder-election = Election
builder-split-vote = Split vote
builder-minority = Partition
builder-longest-log = Longest log
builder-figure-7 = Figure 7 of the paper
builder-figure-8 = Figure 8 of the paper
builder-joint = Joint consensus
builder-snapshot = Snapshot
builder-region-split = Region split
builder-batching = Batching
builder-custom = Your own
builder-moment = A moment from your cluster
builder-new = A new cluster
builder-link = Share link
builder-stores = Stores
builder-show-stage = cluster
builder-show-timeline = timeline
builder-show-log = log
builder-show-client = client
builder-show-inspector = inspector
builder-show-operations = operations
builder-show-controls = controls
builder-speed = Speed
builder-default = Default
builder-paused = Start paused
builder-more = More
builder-heading = Title
builder-caption = Caption
builder-goal = Goal for the reader
builder-until = Pause at the first
builder-never = Never
builder-until-leader = leader
builder-until-vote = vote
builder-until-commit = commit
builder-lang = Language
builder-auto = Reader's preference
builder-theme = Theme
builder-light = Light
builder-dark = Dark
builder-allow = Readers may:
builder-allow-crash = crash stores
builder-allow-restart = restart them
builder-allow-pause = pause stores
builder-allow-partition = partition the network
builder-allow-client = read and write
builder-allow-campaign = start elections
builder-allow-transfer = transfer leadership
builder-allow-messages = hold and drop messages
builder-allow-regions = change regions
builder-allow-disks = fill and wipe disks
builder-allow-stores = add and remove stores
builder-allow-settings = change settings
builder-allow-bugs = inject bugs
builder-gallery = Or choose a figure from the gallery.

## The HTML to copy (examples/snippets.js)

snippet-title = { $name } in Raft Playground
snippet-iframe = For any page, including Canvas and Moodle:
snippet-script = For pages that allow scripts. The figure adapts its height:
snippet-copy-iframe = Copy the iframe
snippet-copy-script = Copy the script and element
snippet-copied = Copied
snippet-selected = Cannot use the clipboard. Copy the selected text.

## The gallery (examples/gallery.html)

gallery-title = Figure gallery
gallery-intro = Each figure runs a real Raft cluster. Copy its HTML into your course page.
gallery-builder = Or create your own.
gallery-paper = The Raft paper
gallery-operations = Operations
gallery-html = HTML to copy
gallery-terms = Terms
gallery-first-election = Leader election
gallery-figure-7 = Log replication (Figure 7)
gallery-longest-log = Election restriction
gallery-figure-8 = Entries from previous terms (Figure 8)
gallery-figure-8e = The other ending of Figure 8
gallery-follower-crash = Follower crashes
gallery-split-vote = Timing and split votes
gallery-joint = Joint consensus (Figures 10 and 11)
gallery-install-snapshot = Log compaction and InstallSnapshot
gallery-deposed-leader-read = Client interaction
gallery-minority = Network partition
gallery-election = Crash and restart
gallery-snapshot = Snapshot
gallery-compaction = Compaction
gallery-replace-member = Membership change
gallery-region-split = Region split
