import { NodeClock, NodeDisk, NodeNetwork, NodeRandom, type StreamFactory } from '@ottla/platform/node'
import type { ClientPlatform } from './client-platform.ts'

export { createStderrLogger } from './stderr-logger.ts'

/** Creates the platform with Node's clock, network, randomness and files. */
export function nodeClientPlatform(openStream?: StreamFactory): ClientPlatform {
  return {
    clock: new NodeClock(),
    network: new NodeNetwork({ openStream }),
    random: new NodeRandom(),
    disk: new NodeDisk(),
    mayFreeze: true,
  }
}
