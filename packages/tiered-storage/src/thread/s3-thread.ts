import { once } from 'node:events'
import type { MessagePort } from 'node:worker_threads'
import { assert, type LogFields } from '@ottla/platform'
import { NodeClock, NodeDisk } from '@ottla/platform/node'
import { S3ObjectStore } from '../objects/s3-store.ts'
import { parseRemoteStorageSettings } from '../settings/parse-settings.ts'
import { type OpenedCall, packError } from './messages.ts'
import { serveCall } from './serve-call.ts'

// This module's bundle also provides the SDK to the broker's script, so that an app has only one such file.
export * from '../objects/s3-sdk.ts'

/** The program of a `ThreadedObjectStore`'s thread. It posts the store's location, and after that only warnings. */
export async function serve(port: MessagePort, settings: ReadonlyMap<string, string>): Promise<void> {
  const { store } = parseRemoteStorageSettings(settings)
  assert(store.kind === 's3', 'only an S3 store runs on a thread')
  const warn = ({ error }: LogFields, message: string) => port.postMessage({ error: packError(error), message })
  const platform = { clock: new NodeClock(), disk: new NodeDisk(), logger: { warn } }
  const objects = new S3ObjectStore(platform, store.bucket, store.config)
  port.on('message', (call: OpenedCall) => void serveCall(objects, call))
  port.postMessage(objects.location)
  await once(port, 'close')
  objects.close()
}
