import type { NodeContext, RequestContext } from '../server/context.ts'
import type { ListedHandler } from '../server/served-apis.ts'

/**
 * The handler table, which is the only list of served APIs. The router, ApiVersions and `docs/reference/apis.md` are
 * all derived from it. An API's schema says whether it is offered on broker listeners, controller listeners or both. A
 * handler and its message codecs are loaded when the API is first used.
 */

/** The handlers that every node has. */
export const nodeHandlers: readonly ListedHandler<NodeContext>[] = [
  { key: 17, effect: 'traffic', load: () => import('./17-sasl-handshake.ts') },
  { key: 18, effect: 'read', load: () => import('./18-api-versions.ts') },
  { key: 19, effect: 'admin', load: () => import('./19-create-topics.ts') },
  { key: 20, effect: 'admin', load: () => import('./20-delete-topics.ts') },
  { key: 29, effect: 'read', load: () => import('./29-describe-acls.ts') },
  { key: 30, effect: 'admin', load: () => import('./30-create-acls.ts') },
  { key: 31, effect: 'admin', load: () => import('./31-delete-acls.ts') },
  { key: 32, effect: 'read', load: () => import('./32-describe-configs.ts') },
  { key: 33, effect: 'admin', load: () => import('./33-alter-configs.ts') },
  { key: 36, effect: 'traffic', load: () => import('./36-sasl-authenticate.ts') },
  { key: 37, effect: 'admin', load: () => import('./37-create-partitions.ts') },
  { key: 38, effect: 'admin', load: () => import('./38-create-delegation-token.ts') },
  { key: 39, effect: 'admin', load: () => import('./39-renew-delegation-token.ts') },
  { key: 40, effect: 'admin', load: () => import('./40-expire-delegation-token.ts') },
  { key: 41, effect: 'read', load: () => import('./41-describe-delegation-token.ts') },
  { key: 43, effect: 'admin', load: () => import('./43-elect-leaders.ts') },
  { key: 44, effect: 'admin', load: () => import('./44-incremental-alter-configs.ts') },
  { key: 45, effect: 'admin', load: () => import('./45-alter-partition-reassignments.ts') },
  { key: 46, effect: 'read', load: () => import('./46-list-partition-reassignments.ts') },
  { key: 49, effect: 'admin', load: () => import('./49-alter-client-quotas.ts') },
  { key: 50, effect: 'read', load: () => import('./50-describe-user-scram-credentials.ts') },
  { key: 51, effect: 'admin', load: () => import('./51-alter-user-scram-credentials.ts') },
  { key: 55, effect: 'read', load: () => import('./55-describe-quorum.ts') },
  { key: 57, effect: 'admin', load: () => import('./57-update-features.ts') },
  { key: 60, effect: 'read', load: () => import('./60-describe-cluster.ts') },
  { key: 64, effect: 'admin', load: () => import('./64-unregister-broker.ts') },
  { key: 80, effect: 'admin', load: () => import('./80-add-raft-voter.ts') },
  { key: 81, effect: 'admin', load: () => import('./81-remove-raft-voter.ts') },
  { key: 94, effect: 'admin', load: () => import('./94-unregister-controller.ts') },
]

/** The handlers for Raft and for requests from other nodes, on controller listeners only. */
export const quorumHandlers: readonly ListedHandler<NodeContext>[] = [
  { key: 1, effect: 'read', load: () => import('./01-fetch-metadata-log.ts') },
  { key: 52, effect: 'traffic', load: () => import('./52-vote.ts') },
  { key: 53, effect: 'traffic', load: () => import('./53-begin-quorum-epoch.ts') },
  { key: 54, effect: 'traffic', load: () => import('./54-end-quorum-epoch.ts') },
  { key: 58, effect: 'traffic', load: () => import('./58-envelope.ts') },
  { key: 59, effect: 'read', load: () => import('./59-fetch-snapshot.ts') },
  { key: 56, effect: 'traffic', load: () => import('./56-alter-partition.ts') },
  { key: 62, effect: 'traffic', load: () => import('./62-broker-registration.ts') },
  { key: 63, effect: 'traffic', load: () => import('./63-broker-heartbeat.ts') },
  { key: 67, effect: 'traffic', load: () => import('./67-allocate-producer-ids.ts') },
  { key: 70, effect: 'traffic', load: () => import('./70-controller-registration.ts') },
  { key: 73, effect: 'traffic', load: () => import('./73-assign-replicas-to-dirs.ts') },
  { key: 82, effect: 'traffic', load: () => import('./82-update-raft-voter.ts') },
]

/** The handlers that need the broker role. */
const brokerHandlers: readonly ListedHandler<RequestContext>[] = [
  { key: 0, effect: 'traffic', load: () => import('./00-produce.ts') },
  { key: 1, effect: 'read', load: () => import('./01-fetch.ts') },
  { key: 2, effect: 'read', load: () => import('./02-list-offsets.ts') },
  { key: 3, effect: 'read', load: () => import('./03-metadata.ts') },
  { key: 8, effect: 'mixed', load: () => import('./08-offset-commit.ts') },
  { key: 9, effect: 'read', load: () => import('./09-offset-fetch.ts') },
  { key: 10, effect: 'read', load: () => import('./10-find-coordinator.ts') },
  { key: 11, effect: 'traffic', load: () => import('./11-join-group.ts') },
  { key: 12, effect: 'traffic', load: () => import('./12-heartbeat.ts') },
  { key: 13, effect: 'mixed', load: () => import('./13-leave-group.ts') },
  { key: 14, effect: 'traffic', load: () => import('./14-sync-group.ts') },
  { key: 15, effect: 'read', load: () => import('./15-describe-groups.ts') },
  { key: 16, effect: 'read', load: () => import('./16-list-groups.ts') },
  { key: 21, effect: 'admin', load: () => import('./21-delete-records.ts') },
  { key: 22, effect: 'traffic', load: () => import('./22-init-producer-id.ts') },
  { key: 23, effect: 'read', load: () => import('./23-offset-for-leader-epoch.ts') },
  { key: 24, effect: 'traffic', load: () => import('./24-add-partitions-to-txn.ts') },
  { key: 25, effect: 'traffic', load: () => import('./25-add-offsets-to-txn.ts') },
  { key: 26, effect: 'traffic', load: () => import('./26-end-txn.ts') },
  { key: 27, effect: 'mixed', load: () => import('./27-write-txn-markers.ts') },
  { key: 28, effect: 'traffic', load: () => import('./28-txn-offset-commit.ts') },
  { key: 34, effect: 'admin', load: () => import('./34-alter-replica-log-dirs.ts') },
  { key: 35, effect: 'read', load: () => import('./35-describe-log-dirs.ts') },
  { key: 42, effect: 'admin', load: () => import('./42-delete-groups.ts') },
  { key: 47, effect: 'admin', load: () => import('./47-offset-delete.ts') },
  { key: 48, effect: 'read', load: () => import('./48-describe-client-quotas.ts') },
  { key: 61, effect: 'read', load: () => import('./61-describe-producers.ts') },
  { key: 65, effect: 'read', load: () => import('./65-describe-transactions.ts') },
  { key: 66, effect: 'read', load: () => import('./66-list-transactions.ts') },
  { key: 68, effect: 'traffic', load: () => import('./68-consumer-group-heartbeat.ts') },
  { key: 69, effect: 'read', load: () => import('./69-consumer-group-describe.ts') },
  { key: 71, effect: 'traffic', load: () => import('./71-get-telemetry-subscriptions.ts') },
  { key: 72, effect: 'traffic', load: () => import('./72-push-telemetry.ts') },
  { key: 74, effect: 'read', load: () => import('./74-list-config-resources.ts') },
  { key: 75, effect: 'read', load: () => import('./75-describe-topic-partitions.ts') },
  { key: 76, effect: 'traffic', load: () => import('./76-share-group-heartbeat.ts') },
  { key: 77, effect: 'read', load: () => import('./77-share-group-describe.ts') },
  { key: 78, effect: 'traffic', load: () => import('./78-share-fetch.ts') },
  { key: 79, effect: 'traffic', load: () => import('./79-share-acknowledge.ts') },
  { key: 83, effect: 'traffic', load: () => import('./83-initialize-share-group-state.ts') },
  { key: 84, effect: 'traffic', load: () => import('./84-read-share-group-state.ts') },
  { key: 85, effect: 'traffic', load: () => import('./85-write-share-group-state.ts') },
  { key: 86, effect: 'traffic', load: () => import('./86-delete-share-group-state.ts') },
  { key: 87, effect: 'read', load: () => import('./87-read-share-group-state-summary.ts') },
  { key: 88, effect: 'traffic', load: () => import('./88-streams-group-heartbeat.ts') },
  { key: 89, effect: 'read', load: () => import('./89-streams-group-describe.ts') },
  { key: 90, effect: 'read', load: () => import('./90-describe-share-group-offsets.ts') },
  { key: 91, effect: 'admin', load: () => import('./91-alter-share-group-offsets.ts') },
  { key: 92, effect: 'admin', load: () => import('./92-delete-share-group-offsets.ts') },
  { key: 93, effect: 'traffic', load: () => import('./93-streams-group-topology-description-update.ts') },
]

/** All handlers for broker listeners. */
export const handlers: readonly ListedHandler<RequestContext>[] = [...nodeHandlers, ...brokerHandlers]

/**
 * Preloads all handlers, one at a time so that requests are served in between. Once they are loaded, an upgrade can
 * safely replace the files of the running process.
 */
export async function loadHandlers(): Promise<void> {
  for (const { load } of [...handlers, ...quorumHandlers]) await load()
}
