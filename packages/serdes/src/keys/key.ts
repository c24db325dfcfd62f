/** A key of a key management service (KMS), which never leaves it. It encrypts the keys that data are encrypted with. */
export interface KeyEncryptionKey {
  readonly name: string
  readonly kmsType: string
  readonly kmsKeyId: string
  readonly kmsProps: Readonly<Record<string, string>>
  readonly doc?: string
  /** Whether the registry itself may use the key, for clients that have no access to the KMS. */
  readonly shared: boolean
  readonly isDeleted: boolean
  /** Of its record; clients see it as `ts`. */
  readonly timestampMs?: number
}

/** What the data of a subject are encrypted with. The registry has it only as the key encryption key has encrypted it. */
export interface DataEncryptionKey {
  readonly kekName: string
  readonly subject: string
  readonly algorithm: Algorithm
  readonly version: number
  readonly encryptedKeyMaterial: string
  readonly isDeleted: boolean
  readonly timestampMs?: number
}

/** In Confluent's order. */
export const algorithms = ['AES128_GCM', 'AES256_GCM', 'AES256_SIV'] as const
export type Algorithm = (typeof algorithms)[number]
