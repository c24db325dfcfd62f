import { expect, it } from 'vitest'
import { countSituations, noteIfInterrupted, noteSituation } from './situations.ts'

it('counts the situations of one run, and of its interrupted steps', async () => {
  noteSituation('before')
  const counted = await countSituations(async () => {
    for (const isReached of [true, false, true]) noteSituation('twice', isReached)
    noteIfInterrupted('finished')()
    noteIfInterrupted('interrupted')
    noteIfInterrupted('interrupted', false)()
    return 'result'
  })
  expect(counted).toEqual(['result', { twice: 2, interrupted: 1 }])
})
