// For the tests of each runner's matchers: consumed bytes, each with the plain Uint8Array that it must equal.
exports.consumedBytes = async (cluster) => {
  const sent = { key: 'cart', value: 'paid', headers: { by: 'card' } }
  await cluster.admin.createTopics({ name: 'bytes', partitions: 1 })
  const pairs = []
  for (const compression of ['none', 'gzip']) {
    const { offset } = await cluster.producer({ compression }).send('bytes', sent)
    for await (const { key, value, headers } of cluster.consumer({
      topics: 'bytes',
      from: offset,
    })) {
      pairs.push([key, 'cart'], [value, 'paid'], [headers.getAll('by')[0], 'card'])
      break
    }
  }
  return pairs.map(([bytes, text]) => ({ bytes, text, plain: Uint8Array.from(Buffer.from(text)) }))
}
