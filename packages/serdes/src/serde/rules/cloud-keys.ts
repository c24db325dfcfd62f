import { HttpForwarder } from '@ottla/platform/node'
import type { KeyService } from '../../keys/key-service.ts'

/** A `KMS` of `@aws-sdk/client-kms`, as far as it is needed. */
export interface AwsKms {
  encrypt(request: { KeyId: string; Plaintext: Uint8Array }): Promise<{ CiphertextBlob?: Uint8Array | undefined }>
  decrypt(request: { KeyId: string; CiphertextBlob: Uint8Array }): Promise<{ Plaintext?: Uint8Array | undefined }>
}

/** For keys of type `aws-kms`. `client` may be a function of the region, where keys are in several. */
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

/** A `CryptographyClient` of `@azure/keyvault-keys`, as far as it is needed. */
export interface AzureKey {
  encrypt(algorithm: 'RSA-OAEP-256', plaintext: Uint8Array): Promise<{ result: Uint8Array }>
  decrypt(algorithm: 'RSA-OAEP-256', ciphertext: Uint8Array): Promise<{ result: Uint8Array }>
}

/** For keys of type `azure-kms`: `azureKeys((id) => new CryptographyClient(id, credential))`. */
export function azureKeys(keyOf: (id: string) => AzureKey): KeyService {
  return {
    encrypt: async ({ kmsKeyId }, material) => (await keyOf(kmsKeyId).encrypt('RSA-OAEP-256', material)).result,
    decrypt: async ({ kmsKeyId }, encrypted) => (await keyOf(kmsKeyId).decrypt('RSA-OAEP-256', encrypted)).result,
  }
}

/** A `KeyManagementServiceClient` of `@google-cloud/kms`, as far as it is needed. */
export interface GoogleKms {
  encrypt(request: {
    name: string
    plaintext: Uint8Array
  }): Promise<[{ ciphertext?: Uint8Array | string | null }, ...unknown[]]>
  decrypt(request: {
    name: string
    ciphertext: Uint8Array
  }): Promise<[{ plaintext?: Uint8Array | string | null }, ...unknown[]]>
}

/** For keys of type `gcp-kms`. */
export function googleKeys(client: GoogleKms): KeyService {
  return {
    encrypt: async ({ kmsKeyId: name }, plaintext) => given((await client.encrypt({ name, plaintext }))[0].ciphertext),
    decrypt: async ({ kmsKeyId: name }, ciphertext) => given((await client.decrypt({ name, ciphertext }))[0].plaintext),
  }
}

export interface VaultOptions {
  /** Where Vault is. Keys elsewhere are refused: a schema names them, and they would be handed the token. */
  readonly url: string
  readonly token: string
  readonly namespace?: string
}

/** For keys of type `hcvault`, in the transit engine of HashiCorp's Vault. */
export function vaultKeys({ url, token, namespace }: VaultOptions): KeyService {
  const http = new HttpForwarder({ timeoutMs: 10_000 })
  const { origin } = new URL(url)
  const ask = async (
    verb: 'encrypt' | 'decrypt',
    id: string,
    body: object,
  ): Promise<Readonly<Record<string, string>>> => {
    if (!URL.canParse(id) || new URL(id).origin !== origin) throw new TypeError(`the key ${id} is not at ${origin}`)
    const name = new URL(id).pathname.split('/').at(-1)
    const headers = {
      'content-type': 'application/json',
      'x-vault-token': token,
      ...(namespace !== undefined && { 'x-vault-namespace': namespace }),
    }
    const request = { method: 'POST', url: `/v1/transit/${verb}/${name}`, headers, body: JSON.stringify(body) }
    const { status, body: answer } = await http.forward(origin, request)
    if (status !== 200) {
      const error = new Error(`Vault refused to ${verb} with ${name}: ${status} ${answer.toString()}`)
      throw Object.assign(error, { statusCode: status })
    }
    return (JSON.parse(answer.toString()) as { data: Record<string, string> }).data
  }
  return {
    async encrypt({ kmsKeyId }, material) {
      const { ciphertext = '' } = await ask('encrypt', kmsKeyId, {
        plaintext: Buffer.from(material).toString('base64'),
      })
      return Buffer.from(ciphertext)
    },
    async decrypt({ kmsKeyId }, encrypted) {
      const { plaintext = '' } = await ask('decrypt', kmsKeyId, { ciphertext: Buffer.from(encrypted).toString() })
      return Buffer.from(plaintext, 'base64')
    },
  }
}

function given(bytes: Uint8Array | string | null | undefined): Uint8Array {
  if (bytes === null || bytes === undefined) throw new Error('the service answered without the key')
  return typeof bytes === 'string' ? Buffer.from(bytes, 'base64') : bytes
}
