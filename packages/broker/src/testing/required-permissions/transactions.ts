import * as messages from '@ottla/protocol/messages'
import { cluster, type Need, NO_CLUSTER, NO_TRANSACTIONS, named, need, offsetOf } from './need.ts'

const transactional = { transactionalId: 'till', producerId: 1, producerEpoch: 0 }

export const onTransactions: readonly Need[] = [
  need(
    'initproducerid/idempotent',
    messages.initProducerIdApi,
    { transactionalId: null, transactionTimeoutMs: 60_000 },
    [NO_CLUSTER],
    [...cluster('IDEMPOTENT_WRITE'), ['WRITE TOPIC inbox']],
  ),
  need(
    'initproducerid/transactional',
    messages.initProducerIdApi,
    { transactionalId: 'till', transactionTimeoutMs: 60_000 },
    [NO_TRANSACTIONS],
    [['WRITE TRANSACTIONAL_ID till']],
  ),
  need(
    'addpartitionstotxn/client',
    messages.addPartitionsToTxnApi,
    { v3AndBelowTransactionalId: 'till', v3AndBelowProducerId: 1, v3AndBelowTopics: named('inbox') },
    [NO_TRANSACTIONS],
    [['WRITE TRANSACTIONAL_ID till', 'WRITE TOPIC inbox']],
    { version: 3 },
  ),
  need(
    'addpartitionstotxn/client-two-topics',
    messages.addPartitionsToTxnApi,
    { v3AndBelowTransactionalId: 'till', v3AndBelowProducerId: 1, v3AndBelowTopics: named('inbox', 'attic') },
    [NO_TRANSACTIONS, NO_TRANSACTIONS],
    [['WRITE TRANSACTIONAL_ID till', 'WRITE TOPIC inbox', 'WRITE TOPIC attic']],
    { version: 3 },
  ),
  need(
    'addpartitionstotxn/broker',
    messages.addPartitionsToTxnApi,
    { transactions: [{ ...transactional, topics: named('inbox') }] },
    [NO_CLUSTER],
    cluster('CLUSTER_ACTION'),
  ),
  need(
    'addoffsetstotxn/plain',
    messages.addOffsetsToTxnApi,
    { ...transactional, groupId: 'readers' },
    [NO_TRANSACTIONS],
    [['WRITE TRANSACTIONAL_ID till', 'READ GROUP readers']],
  ),
  need('endtxn/plain', messages.endTxnApi, transactional, [NO_TRANSACTIONS], [['WRITE TRANSACTIONAL_ID till']]),
  need(
    'txnoffsetcommit/plain',
    messages.txnOffsetCommitApi,
    (ids) => ({
      ...transactional,
      groupId: 'team',
      topics: offsetOf(ids, 'shop'),
    }),
    [NO_TRANSACTIONS],
    [['WRITE TRANSACTIONAL_ID till', 'READ GROUP team', 'READ TOPIC shop']],
  ),
  need(
    'writetxnmarkers/plain',
    messages.writeTxnMarkersApi,
    { markers: [{ producerId: 1, producerEpoch: 0, topics: [{ name: 'inbox', partitionIndexes: [0] }] }] },
    [NO_CLUSTER],
    cluster('ALTER', 'CLUSTER_ACTION'),
  ),
  need(
    'describetransactions/plain',
    messages.describeTransactionsApi,
    { transactionalIds: ['till'] },
    [NO_TRANSACTIONS],
    [['WRITE TRANSACTIONAL_ID till'], ['DESCRIBE TRANSACTIONAL_ID till']],
  ),
  need(
    'describetransactions/ongoing',
    messages.describeTransactionsApi,
    { transactionalIds: ['open'] },
    [NO_TRANSACTIONS],
    [['DESCRIBE TRANSACTIONAL_ID open', 'DESCRIBE TOPIC inbox']],
  ),
  need(
    'listtransactions/plain',
    messages.listTransactionsApi,
    {},
    [],
    [['DESCRIBE TRANSACTIONAL_ID till', 'DESCRIBE TRANSACTIONAL_ID open']],
  ),
]
