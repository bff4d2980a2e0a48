// All routes of the HTTP API: one file per group.

import type { Route } from '../route.ts'
import { actorRoutes } from './actors.ts'
import { brokerRoutes } from './brokers.ts'
import { clusterRoutes } from './cluster.ts'
import { consoleRoutes } from './console.ts'
import { factRoutes } from './facts.ts'
import { faultRoutes } from './faults.ts'
import { historyRoutes } from './history.ts'
import { historyStreamRoutes } from './history-stream.ts'
import { monitoringRoutes } from './monitoring.ts'
import { topicRoutes } from './topics.ts'

export const routes: readonly Route[] = [
  // The cluster as a whole.
  ...clusterRoutes,
  ...factRoutes,
  ...historyRoutes,
  ...historyStreamRoutes,
  ...monitoringRoutes,
  ...brokerRoutes,
  ...topicRoutes,
  ...actorRoutes,
  ...faultRoutes,
  ...consoleRoutes,
]
