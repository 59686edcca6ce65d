import { plantedBugs as ofMessaging } from '../../../../packages/messaging/test/planted-bugs.ts'
import { plantedBugs as ofFacade } from '../../../../tests/support/planted-bugs.ts'
import type { BugSearch } from '../bug-search.ts'
import { type ClusterResult, runCluster } from '../cluster/run-cluster.ts'
import { scenarioOf } from '../cluster-scenarios.ts'

export const stackBugs: BugSearch<ClusterResult> = {
  bugs: [...ofMessaging, ...ofFacade],
  elsewhere: 'stack-swarm',
  seedsMax: 50,
  run: (name, seed) => runCluster(scenarioOf(name), seed),
  places: {
    'confirms-what-it-sent': ['stack-quiet', 1],
    'calls-lost-ones-delivered': ['stack-restarts', 1],
    'hides-lost-ones': ['stack-restarts', 1],
    'tells-twice': ['stack-restarts', 1],
    'forgets-the-handled': ['stack-quiet', 1],
    'starts-twice': ['stack-quiet', 1],
    'starts-none': ['stack-quiet', 1],
    'broadcasts-later': ['stack-quiet', 1],
    'answers-another': ['stack-quiet', 1],
    'ignores-deadlines': ['stack-quiet', 3],
    'keeps-the-cancelled': ['stack-quiet', 1],
    'repeats-what-it-must-not': ['stack-overload', 1],
    'keeps-the-first-owner': ['stack-restarts', 1],
    'drops-what-waits': ['stack-overload', 1],
    'refuses-what-it-runs': ['stack-quiet', 1],
    'runs-without-limit': ['stack-overload', 1],
    'refuses-late': ['stack-overload', 1],
    'drains-nothing': ['stack-drain', 1],
    'forgets-what-runs': ['stack-drain', 1],
    'drains-at-once': ['stack-drain', 1],
    'keeps-an-old-view': ['stack-restarts', 7],
    'bans-the-unlucky': ['stack-restarts', 1],
  },
}
