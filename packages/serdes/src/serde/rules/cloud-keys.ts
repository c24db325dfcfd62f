import { HttpForwarder } from '@ottla/platform/node'
import type { KeyService } from '../../keys/key-service.ts'

/** The methods of `KMS` from `@aws-sdk/client-kms` that `awsKeys` uses. */
export interface AwsKms {
  /** Encrypts a data key with a KMS key. */
  encrypt(request: {
    /** The id or ARN of the key in AWS KMS. */
    KeyId: string
    /** The data key to encrypt. */
    Plaintext: Uint8Array
  }): Promise<{ CiphertextBlob?: Uint8Array | undefined }>
  /** Decrypts a data key with a KMS key. */
  decrypt(request: {
    /** The id or ARN of the key in AWS KMS. */
    KeyId: string
    /** The data key to decrypt. */
    CiphertextBlob: Uint8Array
  }): Promise<{ Plaintext?: Uint8Array | undefined }>
}

/**
 * Creates the key service for keys of type `aws-kms`. If keys are in several regions, pass a function that returns the
 * client of a region.
 */
export function awsKeys(client: AwsKms | ((region: string) => AwsKms)): KeyService {
  const clientOf = (id: string) => (typeof client === 'function' ? client(id.split(':')[3] ?? '') : client)
  return {
    async encrypt({ kmsKeyId: KeyId }, Plaintext) {
      return given((await clientOf(KeyId).encrypt({ KeyId, Plaintext })).CiphertextBlob)
    },
    async decrypt({ kmsKeyId: KeyId }, CiphertextBlob) {
      return given((await clientOf(KeyId).decrypt({ KeyId, CiphertextBlob })).Plaintext)
    },
  }
}

/** The methods of `CryptographyClient` from `@azure/keyvault-keys` that `azureKeys` uses. */
export interface AzureKey {
  /** Encrypts a data key with this Key Vault key. */
  encrypt(algorithm: 'RSA-OAEP-256', plaintext: Uint8Array): Promise<{ result: Uint8Array; keyID?: string | undefined }>
  /** Decrypts a data key with this Key Vault key. */
  decrypt(algorithm: 'RSA-OAEP-256', ciphertext: Uint8Array): Promise<{ result: Uint8Array }>
}

const AZURE_SAVES_VERSION = 'encrypt.azure.key.version.save'
const AZURE_PREFIX = 'azure:v1:'
const AZURE_VERSION_LENGTH = 32

/**
 * Creates the key service for keys of type `azure-kms`. `keyOf` returns the client for a key ID, such as `new
 * CryptographyClient(id, credential)`. Azure's ciphertext does not identify the key version, so a key rotation makes it
 * unreadable. If the key's `kmsProps` enable `encrypt.azure.key.version.save`, the ciphertext is stored with the
 * version, as `azure:v1:VERSION:CIPHERTEXT`.
 */
export function azureKeys(keyOf: (id: string) => AzureKey): KeyService {
  return {
    async encrypt({ kmsKeyId, kmsProps }, material) {
      const { result, keyID = kmsKeyId } = await keyOf(kmsKeyId).encrypt('RSA-OAEP-256', material)
      if (kmsProps[AZURE_SAVES_VERSION]?.toLowerCase() !== 'true') return result
      const { version } = parseAzureId(keyID)
      if (!isAzureVersion(version)) {
        const advice = 'allow the client to get the key, or put the version in the key id'
        throw new Error(`${AZURE_SAVES_VERSION} is set, but Azure did not report the version of ${kmsKeyId}; ${advice}`)
      }
      return Buffer.concat([Buffer.from(`${AZURE_PREFIX}${version}:`), result])
    },
    // Both ciphertext formats are accepted, whatever the current setting is.
    async decrypt({ kmsKeyId }, encrypted) {
      const headerBytes = AZURE_PREFIX.length + AZURE_VERSION_LENGTH + 1
      const header = Buffer.from(encrypted.subarray(0, headerBytes)).toString('latin1')
      if (!header.startsWith(AZURE_PREFIX)) return (await keyOf(kmsKeyId).decrypt('RSA-OAEP-256', encrypted)).result
      const version = header.slice(AZURE_PREFIX.length, -1)
      // Validate the version, because it becomes part of a URL.
      if (!isAzureVersion(version) || !header.endsWith(':')) {
        throw new Error(`the encrypted key starts with ${AZURE_PREFIX}, but no valid key version follows`)
      }
      const key = keyOf(`${parseAzureId(kmsKeyId).key}/${version}`)
      return (await key.decrypt('RSA-OAEP-256', encrypted.subarray(headerBytes))).result
    },
  }
}

function parseAzureId(id: string): { readonly key: string; readonly version: string } {
  const [, key, version = ''] = /^(\w+:\/\/[^/]+\/keys\/[^/]+)(?:\/([^/]+))?\/?$/.exec(id) ?? []
  if (key === undefined) throw new TypeError(`${id} is not an Azure key id such as https://VAULT/keys/NAME`)
  return { key, version }
}

function isAzureVersion(version: string): boolean {
  return version.length === AZURE_VERSION_LENGTH && /^[\da-f]+$/i.test(version)
}

/** The methods of `KeyManagementServiceClient` from `@google-cloud/kms` that `googleKeys` uses. */
export interface GoogleKms {
  /** Encrypts a data key with the named key. */
  encrypt(request: {
    /** The resource name of the key in Cloud KMS. */
    name: string
    /** The data key to encrypt. */
    plaintext: Uint8Array
  }): Promise<[{ ciphertext?: Uint8Array | string | null }, ...unknown[]]>
  /** Decrypts a data key with the named key. */
  decrypt(request: {
    /** The resource name of the key in Cloud KMS. */
    name: string
    /** The data key to decrypt. */
    ciphertext: Uint8Array
  }): Promise<[{ plaintext?: Uint8Array | string | null }, ...unknown[]]>
}

/** Creates the key service for keys of type `gcp-kms`. */
export function googleKeys(client: GoogleKms): KeyService {
  return {
    encrypt: async ({ kmsKeyId: name }, plaintext) => given((await client.encrypt({ name, plaintext }))[0].ciphertext),
    async decrypt({ kmsKeyId }, ciphertext) {
      // Google encrypts with a key or one of its versions, but decrypts only with the key: the ciphertext names the version.
      const name = kmsKeyId.replace(/\/cryptoKeyVersions\/[^/]+\/?$/, '')
      return given((await client.decrypt({ name, ciphertext }))[0].plaintext)
    },
  }
}

/** Options of `vaultKeys`. */
export interface VaultOptions {
  /**
   * The URL of Vault. A key ID with any other origin is rejected, because a schema could otherwise name an attacker's
   * server and have the Vault token sent there.
   */
  readonly url: string
  /** The token with which requests to Vault are authenticated. */
  readonly token: string
  /** The Vault namespace of the keys. */
  readonly namespace?: string
}

const DEFAULT_MOUNT = 'transit'

/**
 * Creates the key service for keys of type `hcvault`, in a transit engine of HashiCorp Vault. A key id is
 * `https://VAULT/MOUNT/keys/NAME`.
 */
export function vaultKeys({ url, token, namespace }: VaultOptions): KeyService {
  const http = new HttpForwarder({ timeoutMs: 10_000 })
  const { origin } = new URL(url)
  const headers = {
    'content-type': 'application/json',
    'x-vault-token': token,
    ...(namespace !== undefined && { 'x-vault-namespace': namespace }),
  }
  const parseId = (id: string) => {
    if (!URL.canParse(id) || new URL(id).origin !== origin) throw new TypeError(`the key ${id} is not at ${origin}`)
    const { pathname } = new URL(id)
    const [, mount = DEFAULT_MOUNT] = /^(?:\/v1)?\/(.+)\/keys\/[^/]+$/.exec(pathname) ?? []
    return { mount, name: pathname.split('/').at(-1)! }
  }
  const ask = async (verb: 'encrypt' | 'decrypt', { mount, name }: ReturnType<typeof parseId>, input: string) => {
    const [inputName, outputName] = verb === 'encrypt' ? ['plaintext', 'ciphertext'] : ['ciphertext', 'plaintext']
    const body = JSON.stringify({ [inputName]: input })
    const response = await http.forward(origin, { method: 'POST', url: `/v1/${mount}/${verb}/${name}`, headers, body })
    const text = response.body.toString()
    if (response.status !== 200) {
      const error = new Error(
        `Vault rejected the request to ${verb} with ${mount}/keys/${name}: ${response.status} ${text}`,
      )
      throw Object.assign(error, { statusCode: response.status })
    }
    const output = (JSON.parse(text) as { data?: Record<string, unknown> }).data?.[outputName]
    if (typeof output !== 'string') throw new Error(`the response of Vault has no ${outputName}`)
    return output
  }
  return {
    async encrypt({ kmsKeyId }, material) {
      return Buffer.from(await ask('encrypt', parseId(kmsKeyId), Buffer.from(material).toString('base64')))
    },
    async decrypt({ kmsKeyId }, encrypted) {
      const [key, ciphertext] = [parseId(kmsKeyId), Buffer.from(encrypted).toString()]
      const plaintext = await ask('decrypt', key, ciphertext).catch((error: Error) => {
        if (key.mount === DEFAULT_MOUNT || !isRejected(error)) throw error
        // Retry with Vault's default transit mount, because some existing data keys were encrypted there even though
        // their key id names another mount.
        return ask('decrypt', { ...key, mount: DEFAULT_MOUNT }, ciphertext).catch((second: Error) => {
          throw isRejected(second) ? error : second
        })
      })
      return Buffer.from(plaintext, 'base64')
    },
  }
}

/** Whether Vault has rejected the key, the ciphertext or the token, as opposed to being unavailable. */
function isRejected({ statusCode }: Error & { statusCode?: number }): boolean {
  return statusCode === 400 || statusCode === 403 || statusCode === 404
}

function given(bytes: Uint8Array | string | null | undefined): Uint8Array {
  if (bytes === null || bytes === undefined) throw new Error("the key service's response has no key")
  return typeof bytes === 'string' ? Buffer.from(bytes, 'base64') : bytes
}
