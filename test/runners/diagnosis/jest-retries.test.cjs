const { startCluster } = require('kafkette')
const { defineRetryCases } = require('./cases.cjs')

jest.retryTimes(1)
defineRetryCases(test, startCluster)
