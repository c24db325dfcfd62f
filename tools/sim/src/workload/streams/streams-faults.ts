import { type Injection, instanceInjections, restarting } from '../actors/instance-faults.ts'
import type { StreamsInstance } from './streams-instance.ts'
import type { FaultKind } from './streams-plan.ts'

export const streamsInjections: Readonly<Record<FaultKind, Injection<StreamsInstance>>> = {
  ...instanceInjections,
  rot: restarting((instance) => {
    instance.node.kill()
    instance.rot()
  }),
  throw: async ({ instance }) => {
    instance.mustThrow = true
    return undefined
  },
  'add thread': async ({ instance }) => void instance.app.addStreamThread(),
  'remove thread': async ({ instance: { app } }) => {
    if (app.metadataForLocalThreads().length > 1) await app.removeStreamThread()
    return undefined
  },
  'pause processing': async ({ instance: { app } }) => {
    app.pause()
    return () => app.resume()
  },
}
