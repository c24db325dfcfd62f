import { expect, test } from 'vitest'
import { jobOf } from '../storage/job.ts'
import { decodeAssignment, decodeMetadata, encodeAssignment, encodeMetadata } from './wire.ts'

const assignment = {
  version: 2,
  isLeaderBehind: false,
  leader: 'l',
  leaderUrl: 'u',
  configOffset: 9,
  jobs: [jobOf('x'), jobOf('x', 1)],
  revoked: [],
  delayMs: 5,
}

test("encodes an assignment in Kafka's layout, also inside member metadata", () => {
  const hex = '0002 0000 00016c 000175 0000000000000009 00000001 000178 00000002 ffffffff 00000001 00000000 00000005'
  expect(Buffer.from(encodeAssignment(assignment)).toString('hex')).toBe(hex.replaceAll(' ', ''))
  const metadata = { version: 2, url: 'v', configOffset: -1, allocation: assignment }
  expect(decodeMetadata(encodeMetadata(metadata))).toEqual(metadata)
  expect(() => decodeAssignment(encodeAssignment(assignment).subarray(0, 30))).toThrow()
})
