import { createHash } from 'node:crypto'
import {
  AbortMultipartUploadCommand,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  HeadBucketCommand,
  HeadObjectCommand,
  type HeadObjectOutput,
  PutObjectCommand,
  PutObjectTaggingCommand,
  S3Client,
  type S3ServiceException,
  UploadPartCommand,
} from '@aws-sdk/client-s3'
import { ConnectError, RetriableError, type SinkContext } from '@ottla/connect'
import { pause } from '@ottla/connect/formats'
import { backoffAfter } from '@ottla/platform'
import type { S3Settings } from './settings.ts'

const CONNECT_TIMEOUT_MS = 10_000
const IDLE_TIMEOUT_MS = 60_000
const BACKOFF_MAX_MS = 20_000
/** The user metadata with the timestamp of an object's first record. */
const FIRST_RECORD = 'first-record-ms'
/** S3 rejects requests from a clock that is further off. */
const CLOCK_SKEW_MS = 15 * 60_000
const ABORT_TIMEOUT_MS = 3000

/** Thrown if an upload cannot be completed, because the store no longer has it or another task has replaced it. */
export class UploadGoneError extends ConnectError {}

/**
 * Sends requests to one S3 bucket. A transient failure throws a RetriableError.
 *
 * The class must not be named `Bucket`: TypeScript 7.0 would then rewrite the SDK's property of that name to an alias
 * of the class.
 */
export class S3Bucket {
  readonly #client: S3Client
  readonly #settings: S3Settings
  readonly #context: SinkContext
  readonly #options: { readonly abortSignal: AbortSignal }

  constructor(settings: S3Settings, context: SinkContext) {
    const {
      'aws.access.key.id': accessKeyId,
      'aws.secret.access.key': secretAccessKey,
      'store.url': endpoint,
    } = settings
    this.#settings = settings
    this.#context = context
    this.#options = { abortSignal: context.signal }
    this.#client = new S3Client({
      region: settings['s3.region'],
      ...(endpoint !== '' && { endpoint }),
      ...(secretAccessKey && { credentials: { accessKeyId, secretAccessKey } }),
      forcePathStyle: settings['s3.path.style.access.enabled'] && !settings['s3.wan.mode'],
      useAccelerateEndpoint: settings['s3.wan.mode'],
      followRegionRedirects: endpoint === '',
      // The mode `auto`, from an AWS profile, would ask the instance metadata service for the region.
      defaultsMode: 'standard',
      // Many S3-compatible stores reject the SDK's trailing checksums, but all of them check Content-MD5.
      requestChecksumCalculation: 'WHEN_REQUIRED',
      responseChecksumValidation: 'WHEN_REQUIRED',
      ...(!settings['s3.http.send.expect.continue'] && { expectContinueHeader: false }),
      maxAttempts: 1,
      requestHandler: { connectionTimeout: CONNECT_TIMEOUT_MS, socketTimeout: IDLE_TIMEOUT_MS },
    })
  }

  /**
   * Throws if the bucket does not exist. Other errors are only logged, because a write-only role cannot check and the
   * store may be temporarily down.
   */
  async check(): Promise<void> {
    const Bucket = this.#settings['s3.bucket.name']
    try {
      await this.#client.send(new HeadBucketCommand({ Bucket }), this.#options)
    } catch (error) {
      if (statusOf(error) === 404) throw new ConnectError(`the bucket ${Bucket} of s3.bucket.name does not exist`)
      this.#context.logger.warn({ error, bucket: Bucket }, 'could not check the bucket')
    }
  }

  /** Whether the key has an object that starts with another record. */
  async holdsOtherRecords(key: string, firstRecordMs: number): Promise<boolean> {
    const { Metadata, LastModified } = await this.#head(key)
    const stored = Metadata?.[FIRST_RECORD]
    if (stored !== undefined) return stored !== String(firstRecordMs)
    // An object of another program or an earlier release cannot have a record that is newer than itself.
    return Number(LastModified) + CLOCK_SKEW_MS < Math.min(firstRecordMs, this.#context.platform.clock.now())
  }

  /** Whether the key has a larger object that was written after `sinceMs`. */
  async holdsMore(key: string, sizeBytes: number, sinceMs: number): Promise<boolean> {
    const { ContentLength = 0, LastModified } = await this.#head(key)
    return ContentLength > sizeBytes && Number(LastModified) > sinceMs
  }

  async put(key: string, body: Buffer, firstRecordMs: number): Promise<void> {
    const input = { ...this.#newObject(key, firstRecordMs), ...checkedBody(body) }
    await this.#retried(key, () => this.#client.send(new PutObjectCommand(input), this.#options))
  }

  /** Starts a multipart upload and returns its ID. */
  async begin(key: string, firstRecordMs: number): Promise<string> {
    const input = this.#newObject(key, firstRecordMs)
    return (await this.#retried(key, () => this.#client.send(new CreateMultipartUploadCommand(input), this.#options)))
      .UploadId!
  }

  /** Uploads one part and returns its ETag. */
  async putPart(key: string, UploadId: string, PartNumber: number, body: Buffer): Promise<string> {
    const input = { ...this.#object(key), ...this.#customerKey(), UploadId, PartNumber, ...checkedBody(body) }
    return (await this.#retried(key, () => this.#client.send(new UploadPartCommand(input), this.#options))).ETag!
  }

  async complete(key: string, UploadId: string, etags: readonly string[]): Promise<void> {
    const Parts = etags.map((ETag, index) => ({ ETag, PartNumber: index + 1 }))
    const input = { ...this.#object(key), UploadId, MultipartUpload: { Parts } }
    await this.#retried(key, () => this.#client.send(new CompleteMultipartUploadCommand(input), this.#options))
  }

  /** Whether the key holds the result of a multipart upload of this size. Returns false if the store does not say. */
  async hasObject(key: string, { sizeBytes, partCount }: Record<'sizeBytes' | 'partCount', number>): Promise<boolean> {
    const command = new HeadObjectCommand({ ...this.#object(key), ...this.#customerKey() })
    try {
      const { ContentLength, ETag = '' } = await this.#client.send(command, this.#options)
      return ContentLength === sizeBytes && ETag.replaceAll('"', '').endsWith(`-${partCount}`)
    } catch (error) {
      this.#context.logger.warn({ error, key }, 'could not check whether an upload was completed')
      return false
    }
  }

  async tag(key: string, tags: Readonly<Record<string, number>>): Promise<void> {
    const TagSet = Object.entries(tags).map(([Key, value]) => ({ Key, Value: String(value) }))
    const input = { ...this.#object(key), Tagging: { TagSet } }
    try {
      await this.#retried(key, () => this.#client.send(new PutObjectTaggingCommand(input), this.#options))
    } catch (error) {
      if (error instanceof RetriableError || this.#settings['s3.object.behavior.on.tagging.error'] === 'fail')
        throw error
      this.#context.logger.warn({ error, key }, 'could not tag an object')
    }
  }

  /** Aborts a multipart upload. It works while the task is stopping, and never rejects. */
  async abort(key: string, UploadId: string): Promise<void> {
    const command = new AbortMultipartUploadCommand({ ...this.#object(key), UploadId })
    await this.#client.send(command, { abortSignal: AbortSignal.timeout(ABORT_TIMEOUT_MS) }).catch((error: unknown) => {
      if ((error as Error).name === 'NoSuchUpload') return
      this.#context.logger.warn({ error, key }, 'could not abort an upload; its parts stay in the bucket')
    })
  }

  close(): void {
    this.#client.destroy()
  }

  /** Returns no attributes if the object is missing, or if the role may only write. */
  #head(key: string): Promise<HeadObjectOutput> {
    const input = { ...this.#object(key), ...this.#customerKey() }
    return this.#retried(key, () =>
      this.#client.send(new HeadObjectCommand(input), this.#options).catch((error: unknown) => {
        if (statusOf(error) === undefined || isRetriable(error)) throw error
        return {}
      }),
    )
  }

  #object(Key: string) {
    return { Bucket: this.#settings['s3.bucket.name'], Key }
  }

  #customerKey() {
    const key = this.#settings['s3.sse.customer.key']
    return key ? { SSECustomerAlgorithm: 'AES256', SSECustomerKey: key } : undefined
  }

  #newObject(key: string, firstRecordMs: number) {
    const { 's3.acl.canned': acl, 's3.ssea.name': encryption, 's3.sse.kms.key.id': kmsKey } = this.#settings
    return {
      ...this.#object(key),
      Metadata: { [FIRST_RECORD]: String(firstRecordMs) },
      ACL: acl || undefined,
      ...(this.#customerKey() ?? { ServerSideEncryption: encryption || undefined, SSEKMSKeyId: kmsKey || undefined }),
    }
  }

  async #retried<T>(key: string, request: () => Promise<T>): Promise<T> {
    const { 's3.part.retries': retries, 's3.retry.backoff.ms': backoffMs, 's3.bucket.name': bucket } = this.#settings
    const { platform, signal } = this.#context
    for (let attempt = 0; ; attempt += 1) {
      try {
        return await request()
      } catch (cause) {
        const message = `could not write s3://${bucket}/${key}: ${String(cause)}${statusOf(cause) ? ` (status ${statusOf(cause)})` : ''}`
        if ((cause as Error).name === 'NoSuchUpload') throw new UploadGoneError(message, { cause })
        const failureClass = [401, 403].includes(statusOf(cause) ?? 0) ? 'login' : 'permanent'
        if (!signal.aborted && !isRetriable(cause)) throw new ConnectError(message, { cause, failureClass })
        if (signal.aborted || attempt >= retries) throw new RetriableError(message, { cause })
        await pause(platform.clock, backoffAfter(attempt + 1, { backoffMs, backoffMaxMs: BACKOFF_MAX_MS }), signal)
      }
    }
  }
}

function checkedBody(Body: Buffer) {
  return { Body, ContentMD5: createHash('md5').update(Body).digest('base64') }
}

function isClockCorrected(error: unknown): boolean {
  return (error as { $metadata?: { clockSkewCorrected?: boolean } }).$metadata?.clockSkewCorrected === true
}

function statusOf(error: unknown): number | undefined {
  return (error as Partial<S3ServiceException>).$metadata?.httpStatusCode
}

/**
 * Whether an S3 error is retriable. The name is checked first, because S3 reports some failed completions with status
 * 200.
 */
function isRetriable(error: unknown): boolean {
  const { name, code } = error as NodeJS.ErrnoException
  const status = statusOf(error)
  if (/Timeout|SlowDown|InternalError|BadDigest|IncompleteBody|OperationAborted/.test(name)) return true
  // A failure to get credentials is worth a retry, because the SDK asks its credential providers again for each request.
  if (/ProviderError|ExpiredToken|TokenRefreshRequired/.test(name)) return true
  // The SDK has adjusted its clock to the response's Date header, and signs the next request with the store's time.
  if (/RequestTimeTooSkewed|RequestExpired/.test(name) || isClockCorrected(error)) return true
  return status === undefined
    ? /^E[A-Z_]+$/.test(code ?? '') && !code?.startsWith('ERR_')
    : status >= 500 || status === 429 || status === 408
}
