import {
  hasScramCredentials,
  type MetadataRecord,
  metadataRecord,
  SCRAM_ITERATIONS_MAX,
  SCRAM_ITERATIONS_MIN,
  scramCredentialRecord,
  scramKey,
  scramMechanisms,
} from '@ottla/metadata'
import { DecodeError, errorCodes, extensionIn, KafkaError } from '@ottla/protocol'
import type { AlterUserScramCredentialsRequest, AlterUserScramCredentialsResponse } from '@ottla/protocol/messages'
import { type ScramKeys, scramKeys } from '@ottla/protocol/records'
import { type ControllerState, type Outcome, requestOutcome } from '../operation.ts'

type Deletion = AlterUserScramCredentialsRequest['deletions'][number]
type Upsertion = AlterUserScramCredentialsRequest['upsertions'][number]

/**
 * Sets and deletes SCRAM credentials (KIP-554). A request may change each user once; a user that appears twice is not
 * changed.
 */
export function alterUserScramCredentials(
  state: ControllerState,
  request: AlterUserScramCredentialsRequest,
): Outcome<AlterUserScramCredentialsResponse> {
  const outcomes = new Map<string, MetadataRecord | KafkaError>()
  const change = (user: string, recordOf: () => MetadataRecord) => {
    const earlier = outcomes.get(user)
    if (earlier instanceof KafkaError) return
    outcomes.set(user, earlier === undefined ? attempt(recordOf) : duplicateOf(user))
  }
  for (const deletion of request.deletions) change(deletion.name, () => deletionRecord(state, deletion))
  for (const upsertion of request.upsertions) change(upsertion.name, () => upsertionRecord(state, upsertion))
  const records = [...outcomes.values()].filter((outcome): outcome is MetadataRecord => !isError(outcome))
  const results = [...outcomes].map(([user, outcome]) => ({
    user,
    errorCode: isError(outcome) ? outcome.code : errorCodes.NONE,
    errorMessage: isError(outcome) ? outcome.message : null,
  }))
  return requestOutcome(records, { throttleTimeMs: 0, results })
}

function isError(outcome: MetadataRecord | KafkaError): outcome is KafkaError {
  return outcome instanceof KafkaError
}

function attempt(recordOf: () => MetadataRecord): MetadataRecord | KafkaError {
  try {
    return recordOf()
  } catch (error) {
    if (error instanceof KafkaError) return error
    throw error
  }
}

function duplicateOf(user: string): KafkaError {
  return new KafkaError('DUPLICATE_RESOURCE', `user ${user} is changed twice in the request`)
}

function deletionRecord(state: ControllerState, { name, mechanism }: Deletion): MetadataRecord {
  const { name: mechanismName } = validateCredential(state, name, mechanism)
  if (!state.image.scramCredentials.has(scramKey(mechanism, name))) {
    throw new KafkaError('RESOURCE_NOT_FOUND', `user ${name} has no credentials for ${mechanismName}`)
  }
  return metadataRecord('removeUserScramCredential', 0, { name, mechanism })
}

function upsertionRecord(state: ControllerState, upsertion: Upsertion): MetadataRecord {
  const { name, mechanism, salt, saltedPassword } = upsertion
  const { hash } = validateCredential(state, name, mechanism)
  const restored = readRestoredKeys(upsertion, hash === 'sha256' ? 32 : 64)
  const { iterations } = restored ?? upsertion
  if (iterations < SCRAM_ITERATIONS_MIN || iterations > SCRAM_ITERATIONS_MAX) {
    const range = `from ${SCRAM_ITERATIONS_MIN} to ${SCRAM_ITERATIONS_MAX}`
    throw new KafkaError(
      'UNACCEPTABLE_CREDENTIAL',
      `iterations are ${iterations} for user ${name} and must be ${range}`,
    )
  }
  if (restored !== undefined) return metadataRecord('userScramCredential', 0, { name, mechanism, salt, ...restored })
  if (saltedPassword.length === 0) {
    throw new KafkaError('UNACCEPTABLE_CREDENTIAL', `the salted password of user ${name} is empty`)
  }
  return scramCredentialRecord(upsertion)
}

/** Reads the keys that a restore of a cluster sends in place of a salted password. */
function readRestoredKeys(upsertion: Upsertion, keyBytes: number): ScramKeys | undefined {
  try {
    const keys = extensionIn(scramKeys, upsertion, 0)
    if (keys === undefined || (keys.storedKey.length === keyBytes && keys.serverKey.length === keyBytes)) return keys
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
  }
  throw new KafkaError('UNACCEPTABLE_CREDENTIAL', `user ${upsertion.name} needs two keys of ${keyBytes} bytes`)
}

/** Validates a user name and a SCRAM mechanism, and returns the mechanism. */
function validateCredential({ image }: ControllerState, name: string, mechanism: number) {
  if (!hasScramCredentials(image.features)) {
    throw new KafkaError('UNSUPPORTED_VERSION', 'SCRAM credentials require metadata.version 3.5-IV2 or later')
  }
  if (name === '') throw new KafkaError('UNACCEPTABLE_CREDENTIAL', 'the name of the user is empty')
  const known = scramMechanisms.get(mechanism)
  if (known !== undefined) return known
  throw new KafkaError('UNSUPPORTED_SASL_MECHANISM', `mechanism ${mechanism} is not a SCRAM mechanism`)
}
