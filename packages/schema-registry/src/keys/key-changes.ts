import type { DataEncryptionKey, KeyEncryptionKey } from '@ottla/serdes/schemas'
import type { Change, TopicRecord } from '../registry/records.ts'
import { RegistryError } from '../registry/registry-error.ts'
import { checkKekName, checkKeySubject, type KeyPlace, parseAlgorithm } from './key.ts'
import { dekRecord, dekTombstone, kekRecord, kekTombstone } from './key-records.ts'
import type { KeyState } from './key-state.ts'

type Request = Readonly<Record<string, unknown>>

/** The prefixes of cloud KMS types. A client may send just the prefix, which is expanded to `aws-kms` and so on. */
const cloudTypes = ['aws', 'azure', 'gcp']

/** Creates a key encryption key (KEK). A soft-deleted KEK is restored if the request has the same attributes. */
export function createKek(state: KeyState, request: Request): Change<KeyEncryptionKey> {
  const { kmsType: type, kmsKeyId, kmsProps, doc, shared, deleted } = request
  const name = checkKekName(request.name)
  if (!isText(type)) throw invalid('"kmsType" has to name the service that has the key, such as aws-kms')
  if (!isText(kmsKeyId)) throw invalid('"kmsKeyId" has to name the key in its service')
  const cloud = cloudTypes.find((one) => type.toLowerCase().startsWith(one))
  const kek: KeyEncryptionKey = {
    name,
    kmsType: cloud === undefined ? type : `${cloud}-kms`,
    kmsKeyId,
    kmsProps: parseProps(kmsProps),
    ...parseDoc(doc),
    shared: shared === true,
    isDeleted: deleted === true,
  }
  const old = state.kek(name)
  const isBack = old !== undefined && old.isDeleted !== kek.isDeleted && isSameKek(old, kek)
  if (old !== undefined && !isBack) throw exists(name)
  return { records: [kekRecord(kek)], answer: kek }
}

/** Updates a KEK. Fields that the request omits are unchanged. */
export function updateKek(state: KeyState, name: string, request: Request): Change<KeyEncryptionKey> {
  const old = findKek(state, name, { deleted: false })
  const { doc: _doc, ...rest } = old
  const kek = {
    ...(request.doc === undefined ? old : { ...rest, ...parseDoc(request.doc) }),
    ...(request.kmsProps !== undefined && { kmsProps: parseProps(request.kmsProps) }),
    ...(request.shared !== undefined && { shared: request.shared === true }),
  }
  return isSameKek(old, kek) ? { records: [], answer: old } : { records: [kekRecord(kek)], answer: kek }
}

export function deleteKek(
  state: KeyState,
  name: string,
  { permanent }: { readonly permanent: boolean },
): Change<undefined> {
  const kek = findKek(state, name, { deleted: true })
  const dek = state.deksOf(name).find(({ isDeleted }) => permanent || !isDeleted)
  if (dek !== undefined) {
    const how = dek.isDeleted ? 'delete it permanently' : 'delete it'
    const text = `Key '${name}' encrypts the key of subject ${dek.subject}; ${how} first`
    throw new RegistryError('keyReferenced', text)
  }
  if (permanent && !kek.isDeleted) throw notSoftDeleted(name)
  if (permanent) return { records: [kekTombstone(kek)], answer: undefined }
  return { records: kek.isDeleted ? [] : [kekRecord({ ...kek, isDeleted: true })], answer: undefined }
}

export function undeleteKek(state: KeyState, name: string): Change<undefined> {
  const kek = findKek(state, name, { deleted: true })
  return { records: kek.isDeleted ? [kekRecord({ ...kek, isDeleted: false })] : [], answer: undefined }
}

/**
 * Signals that the registry must generate the key material for a data encryption key (DEK), because its key encryption
 * key (KEK) is shared with the registry. The KMS is slow, so the caller calls it outside `store.change` and then
 * repeats the change.
 */
export class MaterialNeededError extends Error {
  readonly kek: KeyEncryptionKey
  readonly wanted: KeyPlace
  /** The existing DEK version to re-encrypt, if any. */
  readonly old: DataEncryptionKey | undefined

  constructor(kek: KeyEncryptionKey, wanted: KeyPlace, old: DataEncryptionKey | undefined) {
    super('the registry has to make the key')
    this.kek = kek
    this.wanted = wanted
    this.old = old
  }
}

export interface DekRequest {
  readonly body: Request
  /** Whether to re-encrypt an existing DEK, for example after its KEK was rotated. */
  readonly rewrap: boolean
  /** The encrypted key material that the registry generated after a `MaterialNeededError`. */
  readonly material?: string
}

export function createDek(
  state: KeyState,
  kekName: string,
  { body, rewrap, material }: DekRequest,
): Change<DataEncryptionKey> {
  const subject = checkKeySubject(body.subject)
  const isDeleted = body.deleted === true
  const kek = findKek(state, kekName, { deleted: isDeleted })
  const place = { kekName, subject, algorithm: parseAlgorithm(body.algorithm) }
  const version = parseNewVersion(body.version)
  const given = body.encryptedKeyMaterial ?? undefined
  if (given !== undefined && !isBase64(given)) throw invalid('"encryptedKeyMaterial" has to be in base64')
  const old = state.dek(place, version)
  const isBack = old !== undefined && old.isDeleted !== isDeleted && given === old.encryptedKeyMaterial
  if (old !== undefined && !rewrap && !isBack) throw exists(subject)
  if (given !== undefined && kek.shared && old !== undefined && !isBack) throw exists(subject)
  const encryptedKeyMaterial = given ?? material
  if (encryptedKeyMaterial === undefined) {
    if (kek.shared) throw new MaterialNeededError(kek, place, old)
    const text = `"encryptedKeyMaterial" is missing: key '${kekName}' is not shared, so the client has to generate the key`
    throw invalid(text)
  }
  const dek = { ...place, version, encryptedKeyMaterial, isDeleted }
  return { records: [dekRecord(dek)], answer: dek }
}

/** Deletes one version of a data encryption key (DEK), or all versions. */
export function deleteDeks(
  state: KeyState,
  place: KeyPlace,
  { version, permanent }: { readonly version?: number | 'latest'; readonly permanent: boolean },
): Change<undefined> {
  const deks = findDeks(state, place, version)
  const live = deks.filter(({ isDeleted }) => !isDeleted)
  if (permanent && live.length > 0) throw notSoftDeleted(place.subject)
  const records: readonly TopicRecord[] = permanent
    ? deks.map(dekTombstone)
    : live.map((dek) => dekRecord({ ...dek, isDeleted: true }))
  return { records, answer: undefined }
}

export function undeleteDeks(state: KeyState, place: KeyPlace, version?: number | 'latest'): Change<undefined> {
  const deks = findDeks(state, place, version)
  if (findKek(state, place.kekName, { deleted: true }).isDeleted) {
    throw new RegistryError('keySoftDeleted', `Key '${place.kekName}' must be undeleted first`)
  }
  const records = deks.filter(({ isDeleted }) => isDeleted).map((dek) => dekRecord({ ...dek, isDeleted: false }))
  return { records, answer: undefined }
}

export function findKek(state: KeyState, name: string, { deleted }: { readonly deleted: boolean }): KeyEncryptionKey {
  const kek = state.kek(checkKekName(name))
  if (kek === undefined || (kek.isDeleted && !deleted)) throw notFound(name)
  return kek
}

/** Returns the matching DEK versions. Throws if there are none. */
export function findDeks(
  state: KeyState,
  place: KeyPlace,
  version?: number | 'latest',
): readonly [DataEncryptionKey, ...DataEncryptionKey[]] {
  findKek(state, place.kekName, { deleted: true })
  const all = state.versionsOf(place)
  const [first, ...others] =
    version === undefined ? all : version === 'latest' ? all.slice(-1) : all.filter((dek) => dek.version === version)
  if (first === undefined) throw notFound(place.subject)
  return [first, ...others]
}

export function notFound(name: string): RegistryError {
  return new RegistryError('keyNotFound', `Key '${name}' not found`)
}

function exists(name: string): RegistryError {
  return new RegistryError('keyExists', `Key '${name}' already exists`)
}

function notSoftDeleted(name: string): RegistryError {
  const text = `Key '${name}' was not deleted first before being permanently deleted`
  return new RegistryError('keyNotSoftDeleted', text)
}

function invalid(text: string): RegistryError {
  return new RegistryError('invalidKey', `Invalid key: ${text}`)
}

function isSameKek(one: KeyEncryptionKey, other: KeyEncryptionKey): boolean {
  const textOf = ({ name, kmsType, kmsKeyId, kmsProps, doc, shared }: KeyEncryptionKey) =>
    JSON.stringify([name, kmsType, kmsKeyId, Object.entries(kmsProps).sort(), doc, shared])
  return textOf(one) === textOf(other)
}

function parseProps(given: unknown): Readonly<Record<string, string>> {
  if (given === undefined || given === null) return {}
  if (typeof given !== 'object' || Array.isArray(given)) throw invalid('"kmsProps" has to be an object')
  const entries = Object.entries(given)
  const wrong = entries.find(([, value]) => typeof value !== 'string')
  if (wrong !== undefined) throw invalid(`"${wrong[0]}" in kmsProps has to be a string`)
  return Object.fromEntries(entries.sort(([one], [other]) => (one < other ? -1 : 1)))
}

function parseDoc(given: unknown): { readonly doc?: string } {
  if (given === undefined || given === null) return {}
  if (typeof given !== 'string') throw invalid('"doc" has to be a string')
  return { doc: given }
}

function parseNewVersion(given: unknown): number {
  if (given === undefined || given === null) return 1
  if (typeof given === 'number' && Number.isInteger(given) && given >= 1 && given <= 0x7fff_ffff) return given
  throw invalid(`${JSON.stringify(given)} is not a valid "version"; use a positive integer`)
}

function isText(given: unknown): given is string {
  return typeof given === 'string' && given !== ''
}

function isBase64(given: unknown): given is string {
  return isText(given) && given.length % 4 === 0 && /^[A-Za-z\d+/]+=*$/.test(given)
}
