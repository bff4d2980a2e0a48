// As in Express and Fastify, which a bundle in the format of ES modules must be able to hold.
exports.Server = require('node:http').Server
