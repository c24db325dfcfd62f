// @module-tag sim
import { expect, it } from 'vitest'
import { QuorumHistory } from './quorum-history.ts'

it('lets a new leader lack only the commits of its successors', () => {
  const history = new QuorumHistory()
  for (const [baseOffset, epoch] of [2, 3, 4].entries())
    history.commits(1, { baseOffset, endOffset: baseOffset + 1, epoch, crc: 0 })
  expect(() => history.mayAppend(5, 3, 2)).not.toThrow()
  for (const heardOffset of [0, 1]) expect(() => history.mayAppend(5, 3, heardOffset)).toThrow('only up to')
})
