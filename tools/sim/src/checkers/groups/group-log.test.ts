// @module-tag sim
import { encodeCoordinatorValue as encode, encodeCoordinatorKey as keyOf } from '@ottla/protocol'
import { BatchView, RecordBatchBuilder } from '@ottla/protocol/record'
import * as records from '@ottla/protocol/records'
import { expect, it } from 'vitest'
import { GroupLog, writeCommitter } from './group-log.ts'

const [DELETED_ID, NEW_ID] = ['90IiYherR-Ssn3l5gWQwhw', '62CVufFbAod23_ZEY5Iqlg']

it('judges a commit by the topic that it was accepted for, which may be replaced before the record is written', () => {
  const orders = {
    mayDeleteGroup: () => false,
    mayDeleteOffset: () => false,
    wasTopicDeleted: () => true,
    topicIdsOf: () => [DELETED_ID, NEW_ID],
  }
  const log = new GroupLog({ orders, nowMs: () => 0, wallMs: () => 0, offsetsRetentionMs: 1 })
  const land = (key: Uint8Array, value: Uint8Array) => {
    const batch = new RecordBatchBuilder({})
    batch.append(0, key, value)
    log.landed(new BatchView(batch.buildSync()))
  }
  land(
    keyOf(records.consumerGroupMetadataKey, { groupId: 'g' }),
    encode(records.consumerGroupMetadataValue, { epoch: 5 }, 0),
  )
  log.consumers
    .group('g')!
    .current.set('m', { memberEpoch: 5, assigned: new Map([[`${DELETED_ID}:0`, 3]]), revoking: new Map() })
  const commit = (topicId: string, generation: number) => () => {
    const metadata = writeCommitter({ name: 'reader', memberId: 'm', generation, sequence: 1 })
    land(
      keyOf(records.offsetCommitKey, { group: 'g', topic: 't', partition: 0 }),
      encode(records.offsetCommitValue, { offset: 7, metadata, topicId }, 4),
    )
  }
  expect(commit(DELETED_ID, 3)).not.toThrow()
  expect(commit(DELETED_ID, 2)).toThrow('since 3')
  expect(commit(NEW_ID, 3)).toThrow('since Infinity')
})
