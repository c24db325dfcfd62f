import { errorCodes } from '@ottla/protocol'
import { expect, it } from 'vitest'
import { defaultGroupConfig, GroupScene } from '../testing/group-scene.ts'

it('rejects the upgrade of a classic group that exceeds its maximum size while it rebalances', () => {
  const config = { groupSizeMax: 2, consumer: { ...defaultGroupConfig.consumer, groupSizeMax: 2 } }
  return new GroupScene({ config }).run(async (scene) => {
    const { memberId = '', generationId = 0 } = await scene.joinInTwoSteps({})
    await scene.sync({ memberId, generationId })
    // The first member has not rejoined, so it does not count against the limit.
    const joins = [scene.joinInTwoSteps({}), scene.joinInTwoSteps({})]
    await scene.settle()
    expect((await scene.describe()).members).toHaveLength(3)
    const join = { memberId: 'new', rebalanceTimeoutMs: 1_000, subscribedTopicNames: ['t'], topicPartitions: [] }
    expect(await scene.consumerHeartbeat(join)).toMatchObject({
      errorCode: errorCodes.GROUP_ID_NOT_FOUND,
      errorMessage: expect.stringContaining('group size exceeds'),
    })
    await Promise.all(joins)
  })
})
