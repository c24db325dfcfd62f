import { expect, it } from 'vitest'
import { type MetadataRecord, metadataRecord } from '../records/record.ts'
import { MetadataDelta } from './delta.ts'
import { EMPTY_IMAGE } from './image.ts'
import { changesBetween, hasOtherSettings } from './image-changes.ts'

const [KEPT, GONE, NEW] = ['UUB0c9HdQiSyvmMc8W9N4g', 'gXegqM5QQmyz3Ld-MF17nQ', 'waBsBQCv59r5Ju7vkIKykw'] as const

const topic = (name: string, topicId: string, partitionCount: number): MetadataRecord[] => [
  metadataRecord('topic', 0, { name, topicId }),
  ...Array.from({ length: partitionCount }, (_, partitionId) =>
    metadataRecord('partition', 0, { topicId, partitionId, replicas: [1, 2], isr: [1, 2], leader: 1 }),
  ),
]
const config = (resourceName: string, name: string, value: string | null) =>
  metadataRecord('config', 0, { resourceType: 2, resourceName, name, value })

function replay(records: readonly MetadataRecord[], base = EMPTY_IMAGE) {
  const delta = new MetadataDelta(base)
  for (const record of records) delta.replay(record)
  return { delta, image: delta.image({ offset: 9, epoch: 1, timestampMs: 1 }) }
}

it('finds the same changes between two images as the delta of their records', () => {
  const base = replay([
    ...topic('kept', KEPT, 3),
    ...topic('gone', GONE, 1),
    config('kept', 'retention.ms', '5'),
    config('kept', 'flush.ms', '5'),
    config('gone', 'flush.ms', '6'),
  ]).image
  const { delta, image } = replay(
    [
      metadataRecord('partitionChange', 0, { topicId: KEPT, partitionId: 1, isr: [1] }),
      metadataRecord('removeTopic', 0, { topicId: GONE }),
      ...topic('new', NEW, 2),
      config('kept', 'retention.ms', null),
    ],
    base,
  )
  const { changedPartitions, removedTopics, changedConfigs } = changesBetween(base, image)
  expect(changedPartitions).toEqual(delta.changedPartitions)
  expect(removedTopics).toEqual(delta.removedTopics)
  expect(changedConfigs).toEqual(delta.changedConfigs)
  expect(changedPartitions).toEqual(
    new Map([
      [KEPT, new Set([1])],
      [NEW, new Set([0, 1])],
    ]),
  )
})

it('finds no changes between equal images', () => {
  const records = [...topic('kept', KEPT, 1), config('kept', 'flush.ms', '5')]
  const changes = changesBetween(replay(records).image, replay(records).image)
  expect([changes.changedPartitions.size, changes.removedTopics.size, changes.changedConfigs.size]).toEqual([0, 0, 0])
})

it.each([
  { resourceType: 4, resourceName: '1', isOther: true },
  { resourceType: 4, resourceName: '', isOther: true },
  { resourceType: 4, resourceName: '2', isOther: false },
  { resourceType: 2, resourceName: '1', isOther: false },
])(
  'a change of $resourceType "$resourceName" changes the settings of broker 1: $isOther',
  ({ isOther, ...resource }) => {
    const { delta } = replay([metadataRecord('config', 0, { ...resource, name: 'flush.ms', value: '5' })])
    expect(hasOtherSettings(delta, 1)).toBe(isOther)
  },
)
