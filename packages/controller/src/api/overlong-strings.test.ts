import { ConfigResourceType, decodeMetadataRecord, encodeMetadataRecord, metadataRecord } from '@ottla/metadata'
import { decodeResponse, encodeResponse, errorNameOf, joinBytes } from '@ottla/protocol'
import * as messages from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { TestState } from '../testing/test-state.ts'
import { type ControllerFacts, controllerApis } from './controller-apis.ts'

const LONG = 'n'.repeat(40_000)
const facts = {} as ControllerFacts
const { GROUP } = ConfigResourceType

/** Returns a resource name as a client sees it in a response, where overlong names are shortened. */
function listed(resourceName: string): string {
  const { listConfigResourcesApi: api } = messages
  const frame = joinBytes(encodeResponse(api, 1, 0, { configResources: [{ resourceName }] }))
  return decodeResponse(api, 1, frame.subarray(4)).configResources[0]!.resourceName
}

it('reads stored overlong names, and deletes each by the short form in which it is listed', () => {
  const acl = {
    resourceType: 2,
    resourceName: LONG,
    patternType: 3,
    principal: 'User:a',
    host: '*',
    operation: 2,
    permissionType: 3,
  }
  const entity = (entityName: string) => [{ entityType: 'client-id', entityName }]
  const key = new Uint8Array(32)
  const stored = [
    ...[LONG, `${LONG}2`].map((resourceName) =>
      metadataRecord('config', 0, { resourceType: GROUP, resourceName, name: 'share.delivery.delay.ms', value: '5' }),
    ),
    metadataRecord('accessControlEntry', 0, { id: 'AAAAAAAAAAAAAAAAAAAABQ', ...acl }),
    metadataRecord('clientQuota', 0, { entity: entity(LONG), key: 'producer_byte_rate', value: 1, remove: false }),
    metadataRecord('userScramCredential', 0, {
      name: LONG,
      mechanism: 1,
      salt: key,
      storedKey: key,
      serverKey: key,
      iterations: 4096,
    }),
    metadataRecord('featureLevel', 0, { name: 'metadata.version', featureLevel: 21 }),
  ]
  const state = new TestState(stored.map((record) => decodeMetadataRecord(encodeMetadataRecord(record))))
  const name = listed(LONG)
  expect(name).toMatch(/^n{200}\.\.\.\[40000 bytes, crc32c \w{8}]$/)
  const { alterConfigs, deleteAcls, alterClientQuotas, alterUserScramCredentials } = controllerApis
  const filter = {
    ...acl,
    resourceTypeFilter: 2,
    resourceNameFilter: name,
    patternTypeFilter: 3,
    principalFilter: 'User:a',
    hostFilter: '*',
  }
  const entries = [{ entity: entity(name), ops: [{ key: 'producer_byte_rate', remove: true }] }]
  const outcomes = [
    alterConfigs.operation(
      state,
      messages.alterConfigsRequest.create({ resources: [{ resourceType: GROUP, resourceName: name }] }),
      facts,
    ),
    deleteAcls.operation(state, { filters: [filter] }, facts),
    alterClientQuotas.operation(state, messages.alterClientQuotasRequest.create({ entries }), facts),
    alterUserScramCredentials.operation(state, { deletions: [{ name, mechanism: 1 }], upsertions: [] }, facts),
  ]
  state.apply(outcomes.flatMap(({ records }) => records))
  const { configs, acls, clientQuotas, scramCredentials } = state.image
  expect([configs.size, acls.size, clientQuotas.size, scramCredentials.size]).toEqual([1, 0, 0, 0])
})

it('rejects an append that makes a value overlong', () => {
  const setting = { resourceType: GROUP, resourceName: 'g', name: 'share.priority.key.prefixes' }
  const state = new TestState([metadataRecord('config', 0, { ...setting, value: 'a'.repeat(20_000) })])
  const configs = [{ name: setting.name, configOperation: 2, value: 'b'.repeat(20_000) }]
  const request = { resources: [{ ...setting, configs }], validateOnly: false }
  const { responses } = controllerApis.incrementalAlterConfigs.operation(state, request, facts).response
  expect([errorNameOf(responses[0]!.errorCode), responses[0]!.errorMessage]).toEqual([
    'INVALID_CONFIG',
    expect.stringContaining('32767'),
  ])
})
