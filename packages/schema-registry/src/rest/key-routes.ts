import type { DataEncryptionKey, KeyEncryptionKey } from '@ottla/serdes/schemas'
import { type KeyPlace, parseAlgorithm } from '../keys/key.ts'
import {
  createKek,
  deleteDeks,
  deleteKek,
  findDeks,
  findKek,
  notFound,
  undeleteDeks,
  undeleteKek,
  updateKek,
} from '../keys/key-changes.ts'
import type { KeyState } from '../keys/key-state.ts'
import type { SharedKeys } from '../keys/shared-keys.ts'
import { parseVersion } from '../registry/schemas.ts'
import type { SchemaRegistry } from '../schema-registry.ts'
import type { TopicStore } from '../topic-store.ts'
import { type Call, isSet, listOf, page, type Route, type Routes } from './call.ts'
import { mayRead, selectReadable } from './guarded.ts'

const KEKS = '/dek-registry/v1/keks'
const DEKS = `${KEKS}/:name/deks`
const DEK = `${DEKS}/:subject`
const VERSION = `${DEK}/versions/:version`

/** The routes of the DEK registry, which stores the keys with which clients encrypt data. */
export function keyRoutes(registry: SchemaRegistry, shared: SharedKeys): Routes {
  const withKeys =
    (run: (call: Call, store: TopicStore<KeyState>) => unknown): Route =>
    async (call) =>
      run(call, await registry.keys())
  const dekAnswer = async ({ state }: TopicStore<KeyState>, dek: DataEncryptionKey) => {
    const material = await shared.materialOf(findKek(state, dek.kekName, { deleted: true }), dek)
    return dekFields(dek, material)
  }
  const getDek = withKeys((call, store) => {
    const deleted = isSet(call.query, 'deleted')
    findKek(store.state, placeOf(call).kekName, { deleted })
    const found = findDeks(store.state, placeOf(call), versionOf(call) ?? 1).find((one) => deleted || !one.isDeleted)
    if (found === undefined) throw notFound(placeOf(call).subject)
    return dekAnswer(store, found)
  })
  const removeDeks = withKeys((call, store) => {
    const version = versionOf(call)
    const options = { permanent: isSet(call.query, 'permanent'), ...(version !== undefined && { version }) }
    return store.change((state) => deleteDeks(state, placeOf(call), options))
  })
  const restoreDeks = withKeys((call, store) =>
    store.change((state) => undeleteDeks(state, placeOf(call), versionOf(call))),
  )
  return {
    [`GET ${KEKS}`]: withKeys((call, { state }) => {
      const deleted = isSet(call.query, 'deleted')
      const prefixes = listOf(call.query.subjectPrefix)
      const isUsed = ({ name }: KeyEncryptionKey) =>
        state
          .deksOf(name)
          .some((dek) => (deleted || !dek.isDeleted) && prefixes.some((one) => dek.subject.startsWith(one)))
      const keks = state.keks().filter((kek) => (prefixes.length > 0 ? isUsed(kek) : deleted || !kek.isDeleted))
      return page(
        call.query,
        selectReadable(
          call,
          'Kek',
          keks.map(({ name }) => name),
        ),
      )
    }),
    [`POST ${KEKS}`]: withKeys(async (call, store) => {
      if (isSet(call.query, 'testSharing')) {
        const { answer } = createKek(store.state, call.body)
        if (answer.shared) await shared.test(answer)
      }
      const { name } = await store.change((state) => createKek(state, call.body))
      return kekFields(findKek(store.state, name, { deleted: true }))
    }),
    [`GET ${KEKS}/:name`]: withKeys((call, { state }) =>
      kekFields(findKek(state, nameOf(call), { deleted: isSet(call.query, 'deleted') })),
    ),
    [`PUT ${KEKS}/:name`]: withKeys(async (call, store) => {
      await store.change((state) => updateKek(state, nameOf(call), call.body))
      return kekFields(findKek(store.state, nameOf(call), { deleted: true }))
    }),
    [`DELETE ${KEKS}/:name`]: withKeys((call, store) =>
      store.change((state) => deleteKek(state, nameOf(call), { permanent: isSet(call.query, 'permanent') })),
    ),
    [`POST ${KEKS}/:name/undelete`]: withKeys((call, store) =>
      store.change((state) => undeleteKek(state, nameOf(call))),
    ),
    [`POST ${KEKS}/:name/test`]: withKeys(async (call, { state }) => {
      const kek = findKek(state, nameOf(call), { deleted: false })
      await shared.test(kek)
      return kekFields(kek)
    }),
    [`GET ${DEKS}`]: withKeys((call, { state }) => {
      const deleted = isSet(call.query, 'deleted')
      const { name } = findKek(state, nameOf(call), { deleted })
      const deks = state.deksOf(name).filter((dek) => deleted || !dek.isDeleted)
      const subjects = [...new Set(deks.map(({ subject }) => subject))].filter((subject) => mayRead(call, subject))
      return page(call.query, subjects.sort())
    }),
    [`GET ${DEK}`]: getDek,
    [`POST ${DEK}`]: withKeys(async (call, store) => {
      const { kekName, ...place } = placeOf(call)
      const request = { body: { ...call.body, ...place }, rewrap: isSet(call.query, 'rewrap') }
      const created = await shared.create(store, kekName, request)
      // Use the stored DEK, because only a record read back from the topic has a timestamp.
      return dekAnswer(store, store.state.dek(created, created.version) ?? created)
    }),
    [`DELETE ${DEK}`]: removeDeks,
    [`POST ${DEK}/undelete`]: restoreDeks,
    [`GET ${DEK}/versions`]: withKeys((call, { state }) => {
      const deleted = isSet(call.query, 'deleted')
      findKek(state, nameOf(call), { deleted })
      const deks = state.versionsOf(placeOf(call)).filter((dek) => deleted || !dek.isDeleted)
      return page(
        call.query,
        deks.map(({ version }) => version),
      )
    }),
    [`GET ${VERSION}`]: getDek,
    [`DELETE ${VERSION}`]: removeDeks,
    [`POST ${VERSION}/undelete`]: restoreDeks,
  }
}

/**
 * Adds routes for older clients, which send a new DEK's subject only in the body. The same context, alias and
 * permission handling applies as for a subject in the path.
 */
export function withSubjectInBody(routes: Routes): Routes {
  const added = Object.entries(routes).flatMap(([name, route]): [string, Route][] => {
    if (!name.startsWith('POST ') || !name.endsWith(DEK)) return []
    const named: Route = (call) =>
      route({ ...call, params: { ...call.params, subject: String(call.body.subject ?? '') } })
    return [[name.slice(0, -'/:subject'.length), named]]
  })
  return { ...routes, ...Object.fromEntries(added) }
}

function nameOf({ params: { name = '' } }: Call): string {
  return name
}

function placeOf(call: Call): KeyPlace {
  const { subject = '' } = call.params
  return { kekName: nameOf(call), subject, algorithm: parseAlgorithm(call.query.algorithm ?? call.body.algorithm) }
}

function versionOf({ params: { version } }: Call): number | 'latest' | undefined {
  return version === undefined ? undefined : parseVersion(version)
}

function kekFields({ timestampMs, isDeleted, ...fields }: KeyEncryptionKey) {
  return {
    ...fields,
    ...(timestampMs !== undefined && { ts: timestampMs }),
    ...(isDeleted && { deleted: true }),
  }
}

function dekFields({ timestampMs, isDeleted, ...fields }: DataEncryptionKey, keyMaterial: string | undefined) {
  return {
    ...fields,
    ...(keyMaterial !== undefined && { keyMaterial }),
    ...(timestampMs !== undefined && { ts: timestampMs }),
    ...(isDeleted && { deleted: true }),
  }
}
