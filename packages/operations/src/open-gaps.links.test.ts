// @module-tag slow
import { MATRIX_TOPIC, MatrixScene } from '@ottla/broker/testing'
import { expect, test } from 'vitest'
import { linkGapSource } from './open-gaps.ts'
import { findLinkProblems } from './work-problems.ts'

test("keeps a link's possible gap until it is acknowledged, and lets nobody pass a broken copy", () =>
  MatrixScene.run(async (scene) => {
    const { world } = scene
    await scene.brokers.get('new')!.start()
    scene.cluster = 'new'
    const target = scene.admin
    const source = linkGapSource(target)
    await scene.admin.admin.links.create({ name: 'old', source: 'old:9092', topics: [MATRIX_TOPIC] })
    scene.cluster = 'old'
    await scene.write('a')
    await world.sleep(10_000)
    expect(await source.list()).toEqual([])

    expect(await findLinkProblems(target)).toEqual([])

    world.network.isolate('new')
    for (let round = 0; round < 4; round++) await world.sleep(40_000).then(() => scene.write('b'))
    world.network.heal()
    await world.sleep(60_000)
    const [possible, ...others] = await source.list()
    expect([possible, others]).toMatchObject([{ code: 'LINK_UNVERIFIED', owner: 'old', subject: MATRIX_TOPIC }, []])
    await source.acknowledge(possible!)
    expect(await source.list()).toEqual([])

    world.network.isolate('old')
    await world.sleep(25_000)
    expect(await findLinkProblems(target)).toMatchObject([
      { problem: 'waiting', name: 'old', sinceMs: expect.any(Number) },
    ])
    world.network.heal()
    await world.sleep(30_000)
    expect(await findLinkProblems(target)).toEqual([])

    await scene.admin.admin.topics.delete([MATRIX_TOPIC])
    await scene.createTopic()
    await world.sleep(60_000)
    expect(await findLinkProblems(target)).toMatchObject([{ problem: 'stopped', kind: 'link' }])
    const [broken] = await source.list()
    expect(broken).toMatchObject({ code: 'LINK_BROKEN', isCertain: true })
    await expect(source.acknowledge(broken!)).rejects.toThrow('ottla links failover old')
  }))
