### Texts of scripts that run without the app. `www/texts.js` reads only single-line messages.

## The banner about engine versions (versions.js)

version-made = Using engine { $current }, which recorded this run. The latest is { $engine }.
version-made-by-newest = Using engine { $current }, which recorded this run.
version-older = You are using engine { $current }, which stores its clusters separately. The latest is { $engine }.
version-missing = This run needs engine { $engine }, but this site does not have it. Using engine { $current }.
version-unreachable = This run needs engine { $engine }, which failed to load.
version-drop-there = This run needs engine { $engine }. Open the file in that version.
version-clusters = To use your previously saved clusters, open engine { $engine }.
version-all = All versions
version-close = Close

## The front pages of a release (front/front.js)

front-title = Versions of Raft Playground
front-intro = Links, recordings and saved clusters open in the engine that created them.
front-gone = This URL needs engine { $engine }, which this site does not have.
front-gone-help = Ask the site owner to deploy a release that includes the directory e{ $engine }.
front-engine = Engine { $engine }
front-newest = (latest)
front-missing = (not on this site)
front-saved = Saved in this browser:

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
builder-copy = Copy
builder-copied = Copied
