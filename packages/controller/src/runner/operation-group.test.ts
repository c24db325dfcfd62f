import { EMPTY_IMAGE, metadataRecord } from '@ottla/metadata'
import { expect, it } from 'vitest'
import { OperationGroup } from './operation-group.ts'

const setting = (resourceName: string, value: string | null) => [
  metadataRecord('config', 0, { resourceType: 32, resourceName, name: 'share.auto.offset.reset', value }),
]

it('rejects only the changes that add to a full map of the image', () => {
  const configs = Object.defineProperty(new Map(), 'size', { value: 7_999_999 })
  const group = new OperationGroup({ ...EMPTY_IMAGE, configs }, { offset: 0, epoch: 1, timestampMs: 0 })
  group.add(setting('a', 'latest'), 0)
  expect(() => group.add(setting('b', 'latest'), 0)).toThrow('at most 8000000 entries in configs')
  group.add(setting('a', 'earliest'), 0)
  group.add(setting('a', null), 0)
  group.add(setting('c', 'latest'), 0)
  expect(group.image.configs.size).toBe(8_000_000)
})
