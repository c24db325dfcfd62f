import { createRequire } from 'node:module'
import type { Readable } from 'node:stream'
import { bufferOf, type Clock } from '@ottla/platform'
import { missingObject, RemoteStorageError } from '../errors.ts'
import type { AzureConfig } from '../settings/tables.ts'
import { callStore, describeFailure, download } from './http-calls.ts'
import type { ByteRange, ObjectContent, ObjectEntry, ObjectStore } from './object-store.ts'
import { PartUploads } from './part-uploads.ts'

type Options = { abortSignal: AbortSignal }

/** The parts of `@azure/storage-blob` that are used here. The application installs that package if it needs Azure. */
interface BlobSdk {
  BlobServiceClient: {
    new (url: string, credential?: object): BlobService
    fromConnectionString(text: string): BlobService
  }
  StorageSharedKeyCredential: new (account: string, key: string) => object
}

interface BlobService {
  getContainerClient(name: string): Container
}

interface Container {
  readonly url: string
  getBlockBlobClient(key: string): {
    upload(body: Buffer, length: number, options: Options & { conditions?: { ifNoneMatch: string } }): Promise<unknown>
    stageBlock(id: string, body: Buffer, length: number, options: Options): Promise<unknown>
    commitBlockList(ids: string[], options: Options): Promise<unknown>
    download(
      position: number,
      count: number | undefined,
      options: Options,
    ): Promise<{ readableStreamBody: Readable; contentLength?: number }>
    deleteIfExists(options: Options): Promise<unknown>
  }
  listBlobsFlat(options: Options & { prefix: string }): {
    byPage(settings: { continuationToken: string | undefined }): AsyncIterator<BlobPage, undefined>
  }
}

interface BlobPage {
  readonly continuationToken?: string
  readonly segment: { blobItems: { name: string; properties: { contentLength: number; lastModified: Date } }[] }
}

const CALL_TIMEOUT_MS = 300_000

/** An object store in a container of Azure Blob Storage. Azure itself discards the blocks of an interrupted upload. */
export class AzureObjectStore implements ObjectStore {
  readonly location: string
  readonly #clock: Clock
  readonly #container: Container
  readonly #uploads: PartUploads

  constructor(clock: Clock, container: string, config: AzureConfig, load = loadPeer) {
    this.#clock = clock
    this.#container = connect(config, load).getContainerClient(container)
    this.#uploads = new PartUploads(config.storageAzureUploadBlockSize)
    this.location = `azure://${container} (${new URL(this.#container.url).origin})`
  }

  async put(key: string, content: ObjectContent, signal?: AbortSignal): Promise<void> {
    const blob = this.#container.getBlockBlobClient(key)
    const write = async (send: (options: Options) => Promise<unknown>) => {
      await this.#call('write', key, signal, send)
    }
    const putWhole = (bytes: Uint8Array) => write((options) => blob.upload(bufferOf(bytes), bytes.length, options))
    if (content instanceof Uint8Array) return putWhole(content)
    const ids: string[] = []
    await this.#uploads.upload(
      content,
      ({ bytes, index, isOnly }) => {
        if (isOnly) return putWhole(bytes)
        // All block ids of a blob must be base64 of the same length.
        const id = btoa(String(index).padStart(6, '0'))
        ids[index] = id
        return write((options) => blob.stageBlock(id, bufferOf(bytes), bytes.length, options))
      },
      signal,
    )
    if (ids.length > 0) await write((options) => blob.commitBlockList(ids, options))
  }

  create(key: string, bytes: Uint8Array, signal?: AbortSignal): Promise<boolean> {
    const blob = this.#container.getBlockBlobClient(key)
    return this.#call('write', key, signal, (options) =>
      blob.upload(bufferOf(bytes), bytes.length, { ...options, conditions: { ifNoneMatch: '*' } }).then(
        () => true,
        (error) => (['BlobAlreadyExists', 'ConditionNotMet'].includes(error.code) ? false : Promise.reject(error)),
      ),
    )
  }

  get(key: string, range?: ByteRange, signal?: AbortSignal): Promise<Uint8Array> {
    return this.#call('read', key, signal, async (options) => {
      try {
        return await download({ clock: this.#clock, key, range }, options.abortSignal, async () => {
          const blob = this.#container.getBlockBlobClient(key)
          const response = await blob.download(range?.position ?? 0, range?.sizeBytes, options)
          return { body: response.readableStreamBody, declaredBytes: response.contentLength }
        })
      } catch (error) {
        // The status 416 means that the range starts after the end of the object.
        if ((error as { statusCode?: number }).statusCode === 416) return new Uint8Array(0)
        throw error
      }
    })
  }

  async delete(key: string, signal?: AbortSignal): Promise<void> {
    await this.#call('delete', key, signal, (options) =>
      this.#container.getBlockBlobClient(key).deleteIfExists(options),
    )
  }

  async *list(prefix: string, signal?: AbortSignal): AsyncGenerator<ObjectEntry> {
    let continuationToken: string | undefined
    do {
      const { value: page } = await this.#call('list', `${prefix}*`, signal, (options) =>
        this.#container
          .listBlobsFlat({ ...options, prefix })
          .byPage({ continuationToken })
          .next(),
      )
      for (const { name, properties } of page?.segment.blobItems ?? []) {
        yield { key: name, sizeBytes: properties.contentLength, modifiedMs: properties.lastModified.getTime() }
      }
      continuationToken = page?.continuationToken
    } while (continuationToken)
  }

  #call<T>(
    verb: string,
    key: string,
    signal: AbortSignal | undefined,
    send: (options: Options) => Promise<T>,
  ): Promise<T> {
    const action = `${verb} ${key}`
    const translate = (error: unknown) => translateError(error, action, key)
    return callStore({ clock: this.#clock, timeoutMs: CALL_TIMEOUT_MS, action, signal, translate }, (abortSignal) =>
      send({ abortSignal }),
    )
  }
}

function connect(config: AzureConfig, load: typeof loadPeer): BlobService {
  const { BlobServiceClient, StorageSharedKeyCredential } = load<BlobSdk>('@azure/storage-blob')
  const { storageAzureAccountName: account = '', storageAzureAccountKey: key, storageAzureSasToken: token } = config
  const url = config.storageAzureEndpointUrl ?? `https://${account}.blob.core.windows.net`
  if (key !== undefined) return new BlobServiceClient(url, new StorageSharedKeyCredential(account, key.reveal()))
  if (token !== undefined) return new BlobServiceClient(`${url}?${token.reveal().replace(/^\?/, '')}`)
  if (config.storageAzureConnectionString === undefined) {
    const identity = load<{ DefaultAzureCredential: new () => object }>('@azure/identity')
    return new BlobServiceClient(url, new identity.DefaultAzureCredential())
  }
  try {
    return BlobServiceClient.fromConnectionString(config.storageAzureConnectionString.reveal())
  } catch (error) {
    // The error is not kept as the cause, because its fields can contain the secret.
    throw new RemoteStorageError('settings', `the Azure connection string is invalid: ${describeFailure(error)}`)
  }
}

/** Loads a package by a name that bundlers do not see. CommonJS bundles leave `import.meta` empty. */
function loadPeer<T>(name: string): T {
  try {
    return createRequire(import.meta.url ?? __filename)(name)
  } catch (cause) {
    const message = `remote storage in Azure needs the package ${name}: run "npm install ${name}" where Ottla is installed`
    throw new RemoteStorageError('settings', message, { cause })
  }
}

/** The SDK's error is not kept as the cause, because it holds the request, whose URL can contain a token. */
function translateError(error: unknown, action: string, key: string): RemoteStorageError {
  const { statusCode: status, code } = error as { statusCode?: number; code?: string }
  if (code === 'BlobNotFound') return missingObject(key)
  if (status === undefined) return new RemoteStorageError('unavailable', `cannot ${action}: ${describeFailure(error)}`)
  const isTemporary = status >= 500 || status === 408 || status === 429
  const kind = status === 401 || status === 403 ? 'denied' : isTemporary ? 'unavailable' : 'settings'
  return new RemoteStorageError(
    kind,
    `cannot ${action}: the server responded with ${status} ${code} (${describeFailure(error)})`,
  )
}
