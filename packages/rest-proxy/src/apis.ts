import type { Api } from './routing/route.ts'
import { streamRoutes } from './streams/stream-routes.ts'
import { consumerRoutes } from './v2/consumer-routes.ts'
import { V2_TYPE } from './v2/formats.ts'
import { produceRoutes as v2ProduceRoutes } from './v2/produce-routes.ts'
import { topicRoutes as v2TopicRoutes } from './v2/topic-routes.ts'
import { aclRoutes } from './v3/acl-routes.ts'
import { clusterRoutes } from './v3/cluster-routes.ts'
import { configRoutes } from './v3/config-routes.ts'
import { groupRoutes } from './v3/group-routes.ts'
import { lagRoutes } from './v3/lag-routes.ts'
import { partitionRoutes } from './v3/partition-routes.ts'
import { produceRoutes } from './v3/produce-routes.ts'
import { topicRoutes } from './v3/topic-routes.ts'

/** All routes of the proxy. */
export const apis: readonly Api[] = [
  {
    name: 'v2',
    mediaType: V2_TYPE,
    invalidStatus: 422,
    routes: [v2TopicRoutes, v2ProduceRoutes, consumerRoutes].flat(),
  },
  {
    name: 'v3',
    mediaType: 'application/json',
    invalidStatus: 400,
    // Confluent Server and Confluent Cloud serve the same routes under /kafka.
    prefixes: ['/kafka'],
    routes: [
      clusterRoutes,
      topicRoutes,
      partitionRoutes,
      configRoutes,
      aclRoutes,
      groupRoutes,
      lagRoutes,
      produceRoutes,
    ].flat(),
  },
  { name: 'streams', mediaType: 'application/json', invalidStatus: 400, routes: streamRoutes },
]
