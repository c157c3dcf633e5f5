# Sidekiq for ClientsSoak, with the settings of docs/clients.md. NODES has the nodes.
require "sidekiq"

$stdout.sync = true
sentinels = ENV.fetch("NODES").split.map { |host| { host: host, port: 26379 } }
Sidekiq.configure_server { |config| config.redis = { url: "redis://mymaster", sentinels: sentinels, timeout: 1 } }

class Job
  include Sidekiq::Worker

  def perform(number) = $stdout.write("done #{number}\n")
end

Thread.new do
  (0..).each do |number|
    Job.perform_async(number)
    $stdout.write("sent #{number}\n")
  rescue StandardError => error
    warn error.inspect
  ensure
    sleep 0.05
  end
end
