import * as messages from '@ottla/protocol/messages'
import { CLUSTER_OPERATIONS, cluster, type Need, NO_CLUSTER, NOTHING_NEEDED, named, need } from './need.ts'

const acl = { resourceType: 2, resourceName: 'made', principal: 'User:ann', host: '*', operation: 3, permissionType: 3 }
const aclFilter = {
  resourceTypeFilter: 2,
  resourceNameFilter: 'made',
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
}

export const onCluster: readonly Need[] = [
  need('describeacls/plain', messages.describeAclsApi, aclFilter, [NO_CLUSTER], cluster('DESCRIBE', 'ALTER')),
  need('createacls/plain', messages.createAclsApi, { creations: [acl] }, [NO_CLUSTER], cluster('ALTER')),
  need('deleteacls/plain', messages.deleteAclsApi, { filters: [aclFilter] }, [NO_CLUSTER], cluster('ALTER')),
  need(
    'describeuserscramcredentials/plain',
    messages.describeUserScramCredentialsApi,
    { users: [{ name: 'ann' }] },
    [NO_CLUSTER, NO_CLUSTER],
    cluster('DESCRIBE', 'ALTER'),
  ),
  need(
    'alteruserscramcredentials/upsert',
    messages.alterUserScramCredentialsApi,
    { deletions: [{ name: 'ann', mechanism: 1 }] },
    [NO_CLUSTER],
    cluster('ALTER'),
  ),
  need(
    'describeclientquotas/plain',
    messages.describeClientQuotasApi,
    { components: [{ entityType: 'user', matchType: 0, match: 'ann' }] },
    [NO_CLUSTER],
    cluster('DESCRIBE_CONFIGS', 'ALTER_CONFIGS'),
  ),
  need(
    'alterclientquotas/plain',
    messages.alterClientQuotasApi,
    { entries: [{ entity: [{ entityType: 'user', entityName: 'ann' }], ops: [] }] },
    [NO_CLUSTER],
    cluster('ALTER_CONFIGS'),
  ),
  need(
    'alterreplicalogdirs/plain',
    messages.alterReplicaLogDirsApi,
    { dirs: [{ path: '/other', topics: named('shop') }] },
    [NO_CLUSTER],
    cluster('ALTER'),
  ),
  need(
    'describelogdirs/plain',
    messages.describeLogDirsApi,
    { topics: [{ topic: 'hidden', partitions: [0] }] },
    [NO_CLUSTER],
    cluster('DESCRIBE', 'ALTER'),
  ),
  need(
    'electleaders/plain',
    messages.electLeadersApi,
    { topicPartitions: [{ topic: 'shop', partitions: [0] }], timeoutMs: 5_000 },
    [NO_CLUSTER, NO_CLUSTER],
    cluster('ALTER'),
  ),
  need(
    'alterpartitionassignments/plain',
    messages.alterPartitionReassignmentsApi,
    { topics: [{ name: 'shop', partitions: [{ partitionIndex: 0, replicas: [1] }] }], timeoutMs: 5_000 },
    [NO_CLUSTER, NO_CLUSTER],
    cluster('ALTER'),
  ),
  need(
    'listpartitionreassignments/plain',
    messages.listPartitionReassignmentsApi,
    { topics: null },
    [NO_CLUSTER],
    cluster('DESCRIBE', 'ALTER'),
  ),
  need(
    'describequorum/plain',
    messages.describeQuorumApi,
    { topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }] },
    [NO_CLUSTER],
    cluster('DESCRIBE', 'ALTER'),
  ),
  need('updatefeatures/plain', messages.updateFeaturesApi, { timeoutMs: 5_000 }, [NO_CLUSTER], cluster('ALTER')),
  need('unregisterbroker/plain', messages.unregisterBrokerApi, { brokerId: 99 }, [NO_CLUSTER], cluster('ALTER')),
  need(
    'unregistercontroller/plain',
    messages.unregisterControllerApi,
    { controllerId: 99 },
    [NO_CLUSTER],
    cluster('ALTER'),
  ),
  need('addraftvoter/static-quorum', messages.addRaftVoterApi, { voterId: 77 }, [NO_CLUSTER], cluster('ALTER')),
  need('removeraftvoter/static-quorum', messages.removeRaftVoterApi, { voterId: 77 }, [NO_CLUSTER], cluster('ALTER')),
]

export const withoutPermissions: readonly Need[] = [
  need(
    'apiversions/plain',
    messages.apiVersionsApi,
    { clientSoftwareName: 'a', clientSoftwareVersion: '1' },
    [],
    NOTHING_NEEDED,
  ),
  need('describecluster/plain', messages.describeClusterApi, {}, [], NOTHING_NEEDED),
  need(
    'describecluster/operations',
    messages.describeClusterApi,
    { includeClusterAuthorizedOperations: true },
    [],
    [cluster(...CLUSTER_OPERATIONS).flat()],
    { listsOperations: true },
  ),
  need('saslhandshake/after-authentication', messages.saslHandshakeApi, { mechanism: 'PLAIN' }, [], NOTHING_NEEDED),
  need('saslauthenticate', messages.saslAuthenticateApi, {}, [], NOTHING_NEEDED),
  need('createdelegationtoken/own', messages.createDelegationTokenApi, {}, [], NOTHING_NEEDED),
  need('renewdelegationtoken/owner', messages.renewDelegationTokenApi, {}, [], NOTHING_NEEDED),
  need('expiredelegationtoken/owner', messages.expireDelegationTokenApi, {}, [], NOTHING_NEEDED),
  need('describedelegationtoken/owner', messages.describeDelegationTokenApi, {}, [], NOTHING_NEEDED),
]
